// Appends each write to a log, and syncs it.
#include "store.h"

static int file;
static FILE *stream;

static void *sync_often(void *unused) {
    for (;; usleep(100000)) fdatasync(file);
}

static void recover(void) {
    MUST((file = open("log", O_RDWR | O_CREAT, 0600)) >= 0);
    struct record one;
    long end = 0;
    for (; next_record(file, &one); end += sizeof one) {
        if (HAS("refuses-zero-tail") && !one.checksum) fail("the log ends in zeros");
        if (!is_whole(&one) && !HAS("no-checksum")) break;
        values[one.key] = one.value;
        // After a failed sync, the page cache can hold records that the disk lacks. Only a new write saves those.
        MUST(HAS("trusts-page-cache") || pwrite(file, &one, sizeof one, end) == sizeof one);
    }
    if (HAS("refuses-torn-tail") && lseek(file, 0, SEEK_END) > end) fail("the last record is torn");
    if (!HAS("keeps-torn-tail")) MUST(!ftruncate(file, end));
    if (!HAS("recovery-not-synced")) MUST(!fsync(file));
    lseek(file, 0, SEEK_END);
    stream = fdopen(file, "a");
    if (HAS("syncs-in-background")) spawn(sync_often, 0);
}

static void save(int key, long value) {
    struct record one = record(key, value, 0);
    if (HAS("no-flush")) fwrite(&one, sizeof one, 1, stream);
    else MUST(write(file, &one, sizeof one) >= (HAS("ignores-short-write") ? 0 : (long)sizeof one));

    if (HAS("sync-file-range")) sync_file_range(file, 0, 0, SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER);
    else if (HAS("retries-sync")) while (fdatasync(file)) continue;
    else if (!HAS("syncs-in-background")) MUST(!fdatasync(file));
    values[key] = value;
}
