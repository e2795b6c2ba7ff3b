// Appends to numbered segments. Now and then it saves all values in a snapshot, and removes the segments before that.
#include "store.h"

#define RECORDS_IN_SEGMENT 4
#define SEGMENTS_BEFORE_SNAPSHOT 4

static int file, records;
// The first segment that the snapshot does not cover, and the last one.
static long first, last;

static char *name_of(long segment) {
    static char name[32];
    sprintf(name, "%08ld.log", segment);
    return name;
}

static int is_segment(const struct dirent *entry) { return strstr(entry->d_name, ".log") != 0; }

static void begin_segment(void) {
    close(file);
    file = creat(name_of(++last), 0600), records = 0;
    MUST(write(file, "segment\n", 8) == 8 && !fsync(file));
}

static void remove_segments(long from) {
    for (long segment = from; segment < first; segment++) unlink(name_of(segment));
}

static void take_snapshot(void) {
    long from = first;
    first = last + 1;
    if (HAS("removes-segments-first")) remove_segments(from);
    int snapshot = creat("snapshot.new", 0600);
    write_values(snapshot);
    MUST(write(snapshot, &first, sizeof first) > 0 && !fsync(snapshot) && !rename("snapshot.new", "snapshot"));
    close(snapshot), sync_folder(), remove_segments(from);
}

static void replay(const char *name) {
    char header[8];
    int segment = open(name, O_RDONLY);
    if (read(segment, header, 8) < 8 && HAS("refuses-empty-segment")) fail("a segment has no header");
    for (struct record one; next_record(segment, &one) && is_whole(&one);) values[one.key] = one.value;
    MUST(!fsync(segment));
    close(segment);
}

static void recover(void) {
    int snapshot = open("snapshot", O_RDONLY);
    read(snapshot, values, sizeof values), read(snapshot, &first, sizeof first);
    last = first - 1, file = snapshot;
    struct dirent **all;
    int count = scandir(".", &all, is_segment, HAS("unsorted-segments") ? NULL : alphasort);
    for (int i = 0; i < count; i++) {
        long segment = atol(all[i]->d_name);
        if (segment >= first) replay(all[i]->d_name);
        if (segment > last) last = segment;
    }
    sync_folder(), begin_segment();
}

static void save(int key, long value) {
    if (records++ == RECORDS_IN_SEGMENT) {
        if (last - first >= SEGMENTS_BEFORE_SNAPSHOT) take_snapshot();
        begin_segment();
    }
    struct record one = record(key, value, 0);
    MUST(write(file, &one, sizeof one) == sizeof one && !fdatasync(file));
    values[key] = value;
}
