// What all stores share: their mistake, records with checksums, and the start. A store defines `recover` and `save`.
#include "node.h"

#include <dirent.h>
#include <stddef.h>
#include <time.h>

static const char *mistake = "";
#define HAS(name) !strcmp(mistake, name)

// Stops the store if a call has failed.
#define MUST(has_worked) ((has_worked) ? 0 : (fail(#has_worked), 0))

static void fail(const char *what) {
    fprintf(stderr, "Error: %s\n", what);
    exit(1);
}

// It has 1,496 bytes, so it spans several sectors, and often two pages.
struct record {
    long key, number, filler[183], value;
    unsigned long checksum;
};

static unsigned long checksum(const void *start, size_t length) {
    unsigned long sum = 0xcbf29ce484222325;
    for (const unsigned char *byte = start; length--; byte++) sum = (sum ^ *byte) * 0x100000001b3;
    return sum;
}

static struct record record(long key, long value, long number) {
    struct record one = {key, number, .value = value};
    memset(one.filler, number % 255 + 1, sizeof one.filler);
    one.checksum = checksum(&one, offsetof(struct record, checksum));
    return one;
}

static int is_whole(const struct record *one) { return one->checksum == checksum(one, offsetof(struct record, checksum)); }

// Returns whether the file has a further record, which may be damaged.
static int next_record(int file, struct record *one) {
    long count = read(file, one, sizeof *one);
    MUST(count >= 0 || HAS("read-error-is-end"));
    return count == sizeof *one;
}

static void sync_folder(void) {
    int folder = open(".", O_RDONLY);
    MUST(!fsync(folder));
    close(folder);
}

static void write_values(int file) { MUST(write(file, values, sizeof values) == sizeof values); }

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

// Reads the files into `values`.
static void recover(void);

// Makes a write durable, and puts it into `values`. The caller holds the lock.
static void save(int key, long value);

static void set(int key, long value) {
    pthread_mutex_lock(&lock);
    save(key, value);
    pthread_mutex_unlock(&lock);
}

#ifndef HAS_OWN_READS
static long get(int key) {
    pthread_mutex_lock(&lock);
    long value = values[key];
    pthread_mutex_unlock(&lock);
    return value;
}
#endif

int main(int count, char **arguments) {
    if (count > 1) mistake = arguments[1];
    MUST(!chdir(getenv("QUORATE_DATA")));
    recover();
    serve(0);
}
