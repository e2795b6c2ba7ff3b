// A program lists its cases if it gets no argument, and otherwise runs the one that is named.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <spawn.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/sendfile.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>
#include <x86intrin.h>

#define MS 1000000L
#define SPAN(ms) (&(struct timespec){(ms) / 1000, (ms) % 1000 * MS})

static struct {
    const char *name;
    void (*run)(void);
} cases[64];
static int case_count;

#define CASE(which)                                              \
    static void which(void);                                     \
    __attribute__((constructor)) static void add_##which(void) { \
        cases[case_count].name = #which;                         \
        cases[case_count++].run = which;                         \
    }                                                            \
    static void which(void)

#define SHOW(call) show(#call, (long)(call))

void show(const char *call, long result) {
    printf("%s = %ld %s\n", call, result, result == -1 ? strerror(errno) : "");
}

long reading(clockid_t clock) {
    struct timespec time;
    assert(!clock_gettime(clock, &time));
    return time.tv_sec * 1000 * MS + time.tv_nsec;
}

long now(void) { return reading(CLOCK_MONOTONIC); }

void rest(long ms) { nanosleep(SPAN(ms), NULL); }

pthread_t spawn(void *(*run)(void *)) {
    pthread_t thread;
    assert(!pthread_create(&thread, NULL, run, NULL));
    return thread;
}

int status_of(int child) {
    int status;
    assert(waitpid(child, &status, 0) == child);
    return status;
}

// Makes a call with the instructions of Go, which get a shortcut whatever the C library is.
long like_go(long call, long first, const void *second, long third) {
    asm volatile(".byte 0x49, 0x89, 0xf2, 0x48, 0x89, 0xfa, 0x48, 0x89, 0xce, 0x48, 0x89, 0xdf; syscall; cmp $-4095, %%rax"
                 : "+a"(call), "+c"(second), "+D"(third)
                 : "b"(first)
                 : "rdx", "rsi", "r10", "r11", "memory", "cc");
    assert(third == first);
    return call;
}

void order(const char *format, ...) {
    va_list values;
    va_start(values, format);
    int control = creat("/tmp/.supervisor/control", 0600);
    assert(vdprintf(control, format, values) > 0);
    close(control);
}

// A moment on the monotonic clock. Each node has another clock, so `start` converts it.
long began;

int start(int node, void (*run)(void)) {
    long age = now() - began;
    order("{\"start\":{\"node\":%d,\"directory\":\"/tmp/quorate-run/data\"}}", node);
    int child = fork();
    if (child) return child;
    began = now() - age;
    run();
    _exit(0);
}

int main(int count, char **words) {
    setvbuf(stdout, NULL, _IONBF, 0);
    for (int i = 0; i < case_count; i++) {
        if (count == 1) puts(cases[i].name);
        else if (!strcmp(words[1], cases[i].name)) cases[i].run();
    }
}
