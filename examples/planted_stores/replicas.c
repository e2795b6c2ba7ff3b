// Three nodes with a log each. An operation reads the newest record from all nodes, and writes one to all of them.
#define HAS_OWN_READS
#include "store.h"

#define NODES 3

static pthread_mutex_t own_lock = PTHREAD_MUTEX_INITIALIZER;
static struct record newest[KEYS];
static struct sockaddr_in peers[NODES];
static int file, me, connections[NODES];

// Keeps a record if it is newer, and replaces it by the newest.
static void merge(struct record *one) {
    pthread_mutex_lock(&own_lock);
    if (one->number > newest[one->key].number) {
        MUST(write(file, one, sizeof *one) == sizeof *one && !fdatasync(file));
        newest[one->key] = *one;
    }
    if (newest[one->key].number) *one = newest[one->key];
    pthread_mutex_unlock(&own_lock);
}

static void *answer(void *number) {
    struct record one;
    while (recv((long)number, &one, sizeof one, MSG_WAITALL) == sizeof one) merge(&one), write((long)number, &one, sizeof one);
    return close((long)number), NULL;
}

static void *accept_peers(void *own) {
    for (;;) spawn(answer, accept((long)own, 0, 0));
}

// Returns whether a node has merged the record.
static int ask(int node, struct record *one) {
    if (node == me) return merge(one), 1;
    int *own = &connections[node];
    if (!*own) {
        *own = socket(AF_INET, SOCK_STREAM, 0);
        struct timeval limit = {0, 200000};
        setsockopt(*own, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
        if (!HAS("no-read-timeout")) setsockopt(*own, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
        connect(*own, (void *)&peers[node], sizeof *peers);
    }
    struct record got;
    if (write(*own, one, sizeof *one) == sizeof *one && recv(*own, &got, sizeof got, MSG_WAITALL) == sizeof got)
        return *one = got, 1;
    close(*own);
    return *own = 0;
}

// A majority would do, if synced data never vanished.
static void ask_quorum(struct record *one) {
    for (int step = 0; step < (HAS("trusts-majority") ? 2 : NODES); step++)
        while (!ask((me + step) % NODES, one)) usleep(100000);
}

static long get(int key) {
    struct record one = record(key, 0, 0);
    pthread_mutex_lock(&lock);
    ask_quorum(&one);
    // A later read must not return an older record.
    struct record copy = one;
    ask_quorum(&copy);
    pthread_mutex_unlock(&lock);
    return one.value;
}

static void save(int key, long value) {
    struct record one = record(key, 0, 0);
    ask_quorum(&one);
    one = record(key, value, (one.number / NODES + 1) * NODES + me);
    ask_quorum(&one);
}

static void recover(void) {
    file = open("log", O_RDWR | O_CREAT | O_APPEND, 0600);
    long end = 0;
    for (struct record one; next_record(file, &one) && is_whole(&one); end += sizeof one) newest[one.key] = one;
    MUST(!ftruncate(file, end) && !fsync(file));
    me = atoi(getenv("QUORATE_NODE") + 1) - 1;
    char *addresses = strdup(getenv("QUORATE_PEERS"));
    for (int node = 0; node < NODES; node++) {
        char *address = strsep(&addresses, ",");
        peers[node] = loopback(address);
        if (node == me) spawn(accept_peers, listener(address));
    }
}
