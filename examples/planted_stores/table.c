// Writes all values to a new file, which then replaces the old one.
#include "store.h"

static int audit;

static void recover(void) {
    int file = open("table", O_RDONLY);
    read(file, values, sizeof values);
    // A kill may have come before the sync of the last renaming.
    sync_folder();
    audit = open("audit", O_WRONLY | O_CREAT | O_APPEND, 0600);
}

static void save(int key, long value) {
    values[key] = value;
    int file = creat(HAS("truncates-in-place") ? "table" : "table.new", 0600);
    write_values(file);
    if (!HAS("no-file-sync")) MUST(!fsync(file));
    close(file);
    if (HAS("removes-before-rename")) unlink("table");
    if (HAS("syncs-folder-too-early")) sync_folder();
    if (!HAS("truncates-in-place")) MUST(!rename("table.new", "table"));
    if (!HAS("syncs-folder-too-early") && !HAS("syncs-another-file")) sync_folder();
    if (HAS("syncs-another-file")) MUST(dprintf(audit, "%d\n", key) > 0 && !fsync(audit));
}
