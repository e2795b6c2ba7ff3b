// Appends each record to one file, and then commits it by appending its end to an index.
#include "store.h"

static int data, ends;
static long end;

static void recover(void) {
    data = open("data", O_RDWR | O_CREAT | O_APPEND, 0600), ends = open("index", O_RDWR | O_CREAT | O_APPEND, 0600);
    long count = 0;
    for (long next; read(ends, &next, sizeof next) == sizeof next && (next || HAS("trusts-zero-entry")); count++) end = next;
    struct record one;
    for (long place = 0; place < end; place += sizeof one) {
        if (!next_record(data, &one) || !is_whole(&one)) fail("the index names a missing record");
        values[one.key] = one.value;
    }
    MUST(!ftruncate(data, end) && !ftruncate(ends, count * sizeof end) && !fsync(data) && !fsync(ends));
}

static void save(int key, long value) {
    struct record one = record(key, value, 0);
    MUST(write(data, &one, sizeof one) == sizeof one);
    if (!HAS("index-before-sync")) MUST(!fdatasync(data));
    end += sizeof one;
    MUST(write(ends, &end, sizeof end) == sizeof end && !fdatasync(data) && !fdatasync(ends));
    values[key] = value;
}
