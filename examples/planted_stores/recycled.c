// Saves all values when its log is full, and then overwrites that log. A lock keeps a second server away.
#include "store.h"

#include <sys/epoll.h>
#include <sys/file.h>

#define RECORDS_IN_LOG 16

static int file;
static long generation, records;

static void *await_events(void *unused) {
    struct epoll_event event;
    for (int events = epoll_create1(0);;)
        if (epoll_wait(events, &event, 1, -1) < 0 && (errno != EINTR || HAS("eintr-is-fatal"))) fail("epoll_wait has failed");
}

static void begin_generation(void) {
    int snapshot = creat("snapshot.new", 0600);
    write_values(snapshot), generation++, records = 0;
    MUST(write(snapshot, &generation, sizeof generation) > 0 && !fsync(snapshot) && !rename("snapshot.new", "snapshot"));
    close(snapshot), sync_folder();
}

static void recover(void) {
    int own = open("lock", O_RDWR | O_CREAT | (HAS("leaves-lock-file") ? O_EXCL : 0), 0600);
    if (own < 0 || flock(own, LOCK_EX)) fail("another server runs");
    int snapshot = open("snapshot", O_RDONLY);
    read(snapshot, values, sizeof values), read(snapshot, &generation, sizeof generation);
    file = open("log", O_RDWR | O_CREAT, 0600);
    for (struct record one; next_record(file, &one) && is_whole(&one);)
        if (one.number == generation || HAS("replays-old-records")) values[one.key] = one.value;
    begin_generation(), spawn(await_events, 0);
}

static void save(int key, long value) {
    if (records == RECORDS_IN_LOG) begin_generation();
    struct record one = record(key, value, generation);
    MUST(pwrite(file, &one, sizeof one, records++ * sizeof one) == sizeof one && !fdatasync(file));
    values[key] = value;
}
