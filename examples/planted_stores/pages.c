// Overwrites the record of a key in place. As in SQLite, a journal has the old one, and its removal is the commit.
#include "store.h"

static int file;

static void put(const struct record *one) {
    MUST(pwrite(file, one, sizeof *one, one->key * sizeof *one) == sizeof *one && !fdatasync(file));
}

static void recover(void) {
    file = open("pages", O_RDWR | O_CREAT, 0600);
    struct record one;
    int journal = open("journal", O_RDONLY);
    if (journal >= 0 && next_record(journal, &one) && is_whole(&one)) put(&one);
    unlink("journal"), sync_folder();
    while (next_record(file, &one)) {
        if (is_whole(&one)) values[one.key] = one.value;
        else if (one.checksum || one.filler[0]) fail("a record is torn");
    }
}

static void save(int key, long value) {
    struct record old = record(key, values[key], 0), new = record(key, value, value);
    if (!HAS("no-journal")) {
        int journal = creat("journal", 0600);
        MUST(write(journal, &old, sizeof old) == sizeof old);
        if (!HAS("journal-not-synced")) MUST(!fsync(journal));
        close(journal);
    }
    put(&new), unlink("journal");
    if (!HAS("removal-not-synced")) sync_folder();
    values[key] = value;
}
