// Keeps each value in one word of a file. After a restart, it waits until the lease of its earlier life has run out.
#include "store.h"

#define LEASE_MS 100

static int file;

static long now_ms(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

static void recover(void) {
    long until = 0;
    file = open("words", O_RDWR | O_CREAT, 0600);
    read(file, &until, sizeof until), read(file, values, sizeof values);
    MUST(!fsync(file));
    if (!HAS("stores-monotonic-time")) until = now_ms() + LEASE_MS;
    while (now_ms() < until) usleep(LEASE_MS * 1000);
}

static void save(int key, long value) {
    long until = now_ms() + LEASE_MS;
    MUST(pwrite(file, &until, sizeof until, 0) > 0 && pwrite(file, &value, sizeof value, (key + 1) * sizeof value) > 0);
    MUST(!fdatasync(file));
    values[key] = value;
}
