// Each case changes a disk that has the durable file `a`, loses power, and prints what is left, many times. A file is
// shown with one letter for each page, or `?` for a torn page.
#include "common.h"

#define PAGE 4096

static int file;

static void put(int to, const char *letters) {
    char page[PAGE];
    for (; *letters; letters++) assert(write(to, memset(page, *letters, PAGE), PAGE) == PAGE);
}

static void show_and_remove(const char *name) {
    char page[PAGE];
    int from = open(name, O_RDONLY);
    if (from < 0) return;
    printf("%s=", name);
    while (read(from, page, PAGE) > 0) {
        for (int i = 0; i < PAGE; i += 512) assert(!memcmp(page + i, page + i + 1, 511));
        putchar(memcmp(page, page + 1, PAGE - 1) ? '?' : page[0] ?: '0');
    }
    putchar(';');
    close(from), remove(name);
}

static void lose_power_after(void (*change)(void)) {
    mkdir("data", 0700), chdir("data");
    for (int round = 0; round < 300; round++) {
        file = open("a", O_CREAT | O_RDWR, 0600);
        put(file, "o"), lseek(file, 0, SEEK_SET);
        assert(!status_of(start(0, change)));
        order("{\"power-loss\":{\"node\":0}}");
        close(file);
        show_and_remove("a"), show_and_remove("b/c"), show_and_remove("b"), puts("");
    }
}

#define CHANGE(name, ...)                            \
    static void change_##name(void) { __VA_ARGS__; } \
    CASE(name) { lose_power_after(change_##name); }

static char *stored(char letter) { return memset(mmap(NULL, PAGE, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0), letter, PAGE); }

CHANGE(overwrite, put(file, "n"))
CHANGE(synced, put(file, "nn"), fdatasync(open("a", O_RDONLY)))
CHANGE(sync_of_all, put(file, "nn"), sync())
CHANGE(sync_of_folder, put(file, "n"), fsync(open(".", O_RDONLY)))
CHANGE(o_sync, put(open("a", O_WRONLY | O_SYNC), "nn"))
CHANGE(append, put(open("a", O_WRONLY | O_APPEND), "xy"))
CHANGE(mapped, stored('n'))
CHANGE(msynced, char *page = stored('m'); msync(page, PAGE, MS_SYNC), memset(page, 'n', PAGE))
CHANGE(large_mapping, ftruncate(file, 1 << 30), stored('n'), ftruncate(file, PAGE))
CHANGE(rewrite, put(creat("a", 0600), "n"))
CHANGE(shrink_and_grow, truncate("a", 0), ftruncate(file, 2 * PAGE))
CHANGE(removal, unlink("a"))
CHANGE(folders, mkdir("b", 0700), rename("a", "b/c"))
CHANGE(careless_replace, put(creat("b", 0600), "n"), rename("b", "a"))
CHANGE(replace, put(file = creat("b", 0600), "n"), fsync(file), rename("b", "a"))
CHANGE(durable_replace, change_replace(), fsync(open(".", O_RDONLY)))
CHANGE(renamed_and_synced, change_replace(), fsync(file))
CHANGE(replace_and_overwrite_other, int other = creat("c", 0600); put(other, "o"), sync(), change_replace();
       lseek(other, 0, SEEK_SET), put(other, "n"), fdatasync(other))
CHANGE(replace_and_append_to_other, int other = creat("c", 0600); sync(), change_replace(), put(other, "n"), fdatasync(other))
CHANGE(new_file_is_synced, mkdir("b", 0700), put(file = creat("b/c", 0600), "n"), fdatasync(file))
CHANGE(truncated_and_synced, ftruncate(file, 0), put(file, "n"), fdatasync(file))

static void *append_soon(void *unused) { return usleep(1), put(file, "y"), NULL; }
static void *overwrite_soon(void *unused) { return usleep(1), lseek(file, 0, SEEK_SET), put(file, "y"), NULL; }
static void *end_soon(void *unused) { usleep(1), _exit(0); }

CHANGE(append_during_sync, put(file, "n"), spawn(append_soon), fdatasync(file))
CHANGE(overwrite_during_sync, ftruncate(file, 0), put(file, "n"), spawn(overwrite_soon), fdatasync(file))
CHANGE(dsync_of_a_part, put(file, "oo"), fsync(file), lseek(file, PAGE, SEEK_SET), put(file, "n"), put(open("a", O_WRONLY | O_DSYNC), "n"))
CHANGE(dsync_is_cut_short, file = open("a", O_WRONLY | O_DSYNC), spawn(end_soon), put(file, "n"))
CHANGE(msync_of_a_part, put(file, "oo"), fsync(file);
       char *pages = mmap(NULL, 2 * PAGE, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
       msync(memset(pages, 'n', 2 * PAGE), PAGE, MS_SYNC))
CHANGE(copied, int from = open("b", O_CREAT | O_RDWR, 0600); put(from, "n"), sync();
       copy_file_range(from, &(off_t){0}, file, &(off_t){PAGE}, 1 << 30, 0))
CHANGE(sent, int from = open("b", O_CREAT | O_RDWR, 0600); put(from, "n"), sync(); sendfile(file, from, &(off_t){0}, 1 << 30))
