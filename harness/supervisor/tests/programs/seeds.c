// Cases that a real kernel would answer differently each time, or never.
#include "common.h"

#include <cpuid.h>
#include <sys/auxv.h>
#include <sys/random.h>
#include <sys/shm.h>
#include <sys/sysinfo.h>
#include <sys/times.h>

static void *race(void *unused) {
    for (int i = 0; i < 20; i++) printf("%d ", gettid()), sched_yield();
    return NULL;
}

CASE(threads) {
    pthread_t one = spawn(race), other = spawn(race);
    pthread_join(one, NULL), pthread_join(other, NULL);
}

// As a program begins on another processor, about which the C library asks more questions.
CASE(threads_after_cpuid) {
    for (unsigned i = 0, a, b, c, d; i < 100; i++) __get_cpuid(1, &a, &b, &c, &d);
    threads();
}

CASE(sources) {
    long random[2];
    struct rusage usage;
    struct sysinfo machine;
    struct sockaddr_in address;
    getrandom(random, 8, 0), read(open("/dev/urandom", O_RDONLY), random + 1, 8);
    getrusage(RUSAGE_SELF, &usage), sysinfo(&machine);
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    listen(listener, 1), getsockname(listener, &address, &(socklen_t){sizeof address});
    printf("%ld %ld %ld %p %p\n", random[0], random[1], *(long *)getauxval(AT_RANDOM), random, malloc(1));
    printf("%llu %ld %ld %ld\n", __rdtsc(), reading(CLOCK_REALTIME), reading(CLOCK_PROCESS_CPUTIME_ID), times(NULL));
    printf("%ld %ld %d %d\n", usage.ru_utime.tv_usec, machine.freeram, address.sin_port, getpid());
    struct shmid_ds segment;
    shmctl(shmget(IPC_PRIVATE, 1, 0600), IPC_STAT, &segment);
    assert(segment.shm_ctime == time(NULL));
    assert(get_nprocs() == 1 && sched_getcpu() == 0);
    assert(!system("set -e; pwd; touch c a b; ls -f; stat -c %y%z%w a; stat -f -c %a .; mktemp; ls /tmp /dev/shm; cd /proc;"
                   "cat uptime loadavg stat meminfo self/stat self/status self/mountinfo sys/kernel/random/uuid"));
}

// Small writes would wait for a delayed acknowledgement, in real time.
CASE(tcp_never_waits) {
    for (int version = 0; version < 2; version++) {
        struct sockaddr_in6 address = {version ? AF_INET6 : AF_INET, htons(7000), .sin6_addr = in6addr_loopback};
        int listener = socket(address.sin6_family, SOCK_STREAM, 0), one = socket(address.sin6_family, SOCK_STREAM, 0);
        if (bind(listener, &address, sizeof address) && version) return;
        listen(listener, 1), connect(one, &address, sizeof address);
        for (int other = accept(listener, NULL, NULL), round = 0; round < 50; round++) {
            char bytes[30];
            for (int i = 0; i < sizeof bytes; i++) write(round % 2 ? one : other, "x", 1);
            assert(recv(round % 2 ? other : one, bytes, sizeof bytes, MSG_DONTWAIT) == sizeof bytes);
        }
    }
}

static void *ring(void *bell) {
    rest(10), eventfd_write(*(int *)bell, 1);
    return NULL;
}

// Shortcuts must neither stop the clock nor keep the other thread from its turn.
CASE(polls) {
    int bell = eventfd(0, EFD_NONBLOCK), calls = 0;
    pthread_create(&(pthread_t){0}, NULL, ring, &bell);
    while (like_go(SYS_read, bell, &(long){0}, 8) == -EAGAIN) calls++;
    printf("%d", calls);
}

// Each write gives its file the present time, also without a stop.
CASE(logs) {
    int file = creat("log", 0600), calls = 0;
    struct stat about;
    for (int round = 0; round < 10; round++) {
        rest(1000);
        for (int i = 0; i < (round % 2 ? 1 : 2000); i++) calls += like_go(SYS_write, file, "a", 1);
        assert(!fstat(file, &about) && about.st_size == calls && about.st_mtime == time(NULL));
    }
    printf("%d", calls);
}

CASE(orphans_are_collected) {
    int child = fork();
    if (!child) rest(fork() ? 10 : 0), _exit(0);
    assert(!status_of(child) && kill(child + 1, 0) == -1);
}

CASE(a_day) { rest(24 * 3600 * 1000); }

CASE(contained) {
    assert(syscall(SYS_io_uring_setup, 1, NULL) == -1 && errno == ENOSYS);
    assert(getppid() == 1 && getsid(0) == getpid());
    system("grep -c lo: /proc/net/dev; ls -d /proc/[0-9]*/comm >processes; wc -l <processes; tail -n +2 /proc/net/route");
}

CASE(spins) {
    prctl(PR_SET_NAME, "spinner");
    for (;;) continue;
}

// The supervisor knows only of the named pipes that are created during the run.
CASE(blocks) { open(getenv("OLD_PIPE"), O_RDONLY); }

CASE(deadlocks) { pause(); }

CASE(is_refused) { syscall(SYS_semget, 0, 1, 0600); }
