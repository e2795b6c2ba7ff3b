// Each case asserts what a node finds on its machine, or does what the supervisor has to notice.
#include "common.h"

#include <sys/xattr.h>

static void run(void (*life)(void)) { assert(!status_of(start(0, life))); }

static void lose_power(void) { order("{\"power-loss\":{\"node\":0}}"); }

static void put(const char *path, const char *text) {
    int file = open(path, O_CREAT | O_WRONLY | O_APPEND, 0600);
    write(file, text, strlen(text)), close(file);
}

static struct stat about(const char *path) {
    struct stat found = {0};
    lstat(path, &found);
    return found;
}

static void remove_entries(void) {
    assert(!unlink("data/file") && !unlink("data/symbolic") && !rmdir("data/folder"));
    assert(about("data/link").st_nlink == 1);
    assert(rmdir("data/link") && unlink("data/kept") && about("data/kept").st_mode == (S_IFDIR | 0700));
}

CASE(a_removal_is_undone_exactly) {
    mkdir("data", 0700), mkdir("data/folder", 0700), mkdir("data/kept", 0700);
    put("data/file", "x"), link("data/file", "data/link"), symlink("file", "data/symbolic");
    int has_attribute = !setxattr("data/file", "user.a", "1", 1, 0);
    ino_t inode = about("data/file").st_ino;
    run(remove_entries), lose_power();
    if (access("data/file", F_OK)) return;
    puts("undone");
    assert(about("data/file").st_ino == inode && about("data/file").st_nlink == 2);
    assert(!has_attribute || getxattr("data/file", "user.a", NULL, 0) == 1);
    assert(about("data/folder").st_mode == (S_IFDIR | 0700) && S_ISLNK(about("data/symbolic").st_mode));
}

static void show_boot(void) {
    char id[37] = "";
    read(open("/proc/sys/kernel/random/boot_id", O_RDONLY), id, 36);
    printf("%s %ld %d\n", id, now() / MS / 1000, !access("/dev/shm/mark", F_OK));
    put("/dev/shm/mark", "x");
}

CASE(reboots) {
    run(show_boot), rest(5000), run(show_boot);
    long wall = reading(CLOCK_REALTIME);
    lose_power(), run(show_boot);
    assert(reading(CLOCK_REALTIME) >= wall);
    status_of(start(1, show_boot));
}

static void list_new_files(void) {
    mkdir("data", 0700), chdir("data");
    for (char name[] = "0"; *name < '9'; ++*name) put(name, "");
    DIR *all = opendir(".");
    for (struct dirent *entry; (entry = readdir(all));) printf("%s", entry->d_name);
}

CASE(is_not_root) { assert(geteuid() && getegid() && !bind(socket(AF_INET, SOCK_STREAM, 0), &(struct sockaddr_in){AF_INET, htons(80)}, 16)); }

CASE(lists) { run(list_new_files); }

static void write_temporary_files(void) { put("/var/tmp/data", "x"), put("/tmp/data", "x"), put("log", "x"); }

CASE(temporary_files_are_on_the_disk) {
    run(write_temporary_files), lose_power();
    assert(about("log").st_size == 1);
    if (access("/var/tmp/data", F_OK) && access("/tmp/data", F_OK)) puts("undone");
}

static void log_outside(void) { put(getenv("OUTSIDE"), "x"); }
static void read_outside(void) { read(open(getenv("OUTSIDE"), O_RDONLY), (char[1]){0}, 1); }
static void sync_outside(void) { fsync(creat(getenv("OUTSIDE"), 0600)); }

CASE(logs_outside) { run(log_outside), run(log_outside); }
CASE(reads_what_it_wrote_outside) { run(log_outside), run(read_outside); }
CASE(writes_what_it_read_outside) { run(read_outside), run(log_outside); }
CASE(syncs_outside) { run(sync_outside); }

static void splices(void) {
    if (splice(0, NULL, 1, NULL, 1, 0) < 0) perror("splice"), exit(1);
}

CASE(needs_splice) { status_of(start(0, splices)); }
