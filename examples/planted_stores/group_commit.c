// Appends each write to a log. Another thread syncs all writes that have come meanwhile with one call.
#include "store.h"

static pthread_cond_t changed = PTHREAD_COND_INITIALIZER;
static long written, durable, numbers[KEYS];
static int file;

static void *sync_groups(void *unused) {
    for (pthread_mutex_lock(&lock);;) {
        while (durable == written) pthread_cond_wait(&changed, &lock);
        long before = written;
        pthread_mutex_unlock(&lock);
        MUST(!fdatasync(file));
        pthread_mutex_lock(&lock);
        durable = HAS("counts-late-appends") ? written : before;
        pthread_cond_broadcast(&changed);
    }
}

static void recover(void) {
    file = open("log", O_RDWR | O_CREAT | O_APPEND, 0600);
    long end = 0;
    for (struct record one; next_record(file, &one) && is_whole(&one); end += sizeof one) values[one.key] = one.value;
    MUST(!ftruncate(file, end) && !fsync(file));
    spawn(sync_groups, 0);
}

static void save(int key, long value) {
    struct record one = record(key, value, ++written);
    MUST(write(file, &one, sizeof one) == sizeof one);
    if (HAS("visible-before-sync")) values[key] = value, numbers[key] = one.number;
    pthread_cond_broadcast(&changed);
    while (durable < one.number) pthread_cond_wait(&changed, &lock);
    if (one.number > numbers[key]) values[key] = value, numbers[key] = one.number;
}
