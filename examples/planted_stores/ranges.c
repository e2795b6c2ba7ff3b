// Keeps each value in one word of a mapped file, behind a page that counts the writes.
#include "store.h"

#define PAGE 4096

static long *counter, *words;
static int synced;

static void recover(void) {
    int file = open("words", O_RDWR | O_CREAT, 0600);
    MUST(!ftruncate(file, PAGE + sizeof values) && !fsync(file));
    counter = mmap(0, PAGE + sizeof values, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    words = counter + PAGE / sizeof *counter;
    memcpy(values, words, sizeof values);
    synced = open("words", O_WRONLY | O_DSYNC);
}

static void save(int key, long value) {
    long count = *counter + 1;
    words[key] = value;
    MUST(pwrite(synced, &count, sizeof count, 0) > 0);
    char *page = (char *)words + key * sizeof *words / PAGE * PAGE;
    if (HAS("syncs-wrong-page")) msync(counter, PAGE, MS_SYNC);
    else if (!HAS("trusts-dsync-of-header")) MUST(!msync(page, PAGE, HAS("ms-async") ? MS_ASYNC : MS_SYNC));
    values[key] = value;
}
