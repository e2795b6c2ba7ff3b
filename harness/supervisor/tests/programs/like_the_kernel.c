// Each case prints the same with and without the supervisor, however slow the machine is.
#include "common.h"

#include <dlfcn.h>
#include <sys/auxv.h>
#include <sys/timex.h>

static int ends[2], word, other_word;
static char big[12 << 20], byte;
static volatile int caught;

#define LASTS(ms, call)                 \
    do {                                \
        long began = now();             \
        SHOW(call);                     \
        SHOW(now() - began >= ms * MS); \
    } while (0)

static void count(int signal) { caught++; }

static void handle(int signal, int flags) {
    sigaction(signal, &(struct sigaction){.sa_handler = count, .sa_flags = flags}, NULL);
}

static void ring_often(int flags) {
    handle(SIGALRM, flags);
    setitimer(ITIMER_REAL, &(struct itimerval){{0, 5000}, {0, 5000}}, NULL);
}

static void *write_later(void *unused) {
    rest(10);
    write(ends[1], "x", 1);
    return NULL;
}

static struct timespec *soon(clockid_t clock) {
    static struct timespec time;
    long then = reading(clock) + 20 * MS;
    time = (struct timespec){then / (1000 * MS), then % (1000 * MS)};
    return &time;
}

static void connect_ends(void) {
    struct sockaddr_in address = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    SHOW(bind(listener, &address, sizeof address));
    getsockname(listener, &address, &(socklen_t){sizeof address});
    SHOW(connect(socket(AF_INET, SOCK_STREAM, 0), &address, sizeof address));
    SHOW(listen(listener, 1));
    SHOW(bind(socket(AF_INET, SOCK_STREAM, 0), &address, sizeof address));
    SHOW(connect(ends[1] = socket(AF_INET, SOCK_STREAM, 0), &address, sizeof address));
    ends[0] = accept(listener, NULL, NULL);
}

CASE(sleeps) {
    LASTS(20, syscall(SYS_nanosleep, SPAN(20), NULL));
    LASTS(20, clock_nanosleep(CLOCK_MONOTONIC, 0, SPAN(20), NULL));
    LASTS(19, clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, soon(CLOCK_REALTIME), NULL));
    SHOW(nanosleep(&(struct timespec){0, -1}, NULL));
    SHOW(syscall(SYS_nanosleep, 8, NULL));
    SHOW(sched_yield());
    for (long end = now() + 50 * MS; now() < end;) continue;
}

CASE(clocks) {
    struct timeval fast, slow;
    struct timespec last;
    long seconds = time(NULL), slow_seconds = syscall(SYS_time, NULL);
    gettimeofday(&fast, NULL);
    syscall(SYS_gettimeofday, &slow, NULL);
    syscall(SYS_clock_gettime, CLOCK_REALTIME, &last);
    SHOW(seconds <= slow_seconds && slow_seconds <= fast.tv_sec && !timercmp(&slow, &fast, <));
    SHOW(slow.tv_sec <= last.tv_sec && last.tv_sec - seconds < 1000);
    SHOW(clock_gettime(99, &last));
    SHOW(clock_gettime(CLOCK_THREAD_CPUTIME_ID, &last));
    SHOW(clock_getres(CLOCK_MONOTONIC, &last));
}

static void *await_word(void *unused) { return (void *)syscall(SYS_futex, &word, FUTEX_WAIT_BITSET, 0, NULL, NULL, 2); }

CASE(futexes) {
    SHOW(syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 1, NULL));
    LASTS(20, syscall(SYS_futex, &word, FUTEX_WAIT, 0, SPAN(20)));
    LASTS(20, syscall(SYS_futex, &word, FUTEX_WAIT_BITSET, 0, soon(CLOCK_MONOTONIC), NULL, 1));
    pthread_t waiter = spawn(await_word);
    rest(10);
    SHOW(syscall(SYS_futex, &word, FUTEX_WAKE_BITSET, 1, NULL, NULL, 1));
    SHOW(syscall(SYS_futex, &word, FUTEX_CMP_REQUEUE, 0, 1, &other_word, 7));
    while (!syscall(SYS_futex, &word, FUTEX_CMP_REQUEUE, 0, 1, &other_word, 0)) sched_yield();
    syscall(SYS_futex, &other_word, FUTEX_WAKE_OP, 1, 1, &word, FUTEX_OP(FUTEX_OP_SET, 5, FUTEX_OP_CMP_EQ, 0));
    SHOW(pthread_join(waiter, NULL));
    SHOW(word);
}

CASE(futexes_between_processes) {
    sem_t *shared = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    sem_init(shared, 1, 0);
    LASTS(19, sem_timedwait(shared, soon(CLOCK_REALTIME)));
    if (!fork()) rest(10), _exit(sem_post(shared));
    SHOW(sem_wait(shared));
}

CASE(polls) {
    pipe(ends);
    struct pollfd all[] = {{ends[0], POLLIN, 7}, {-1, POLLIN, 7}, {999, POLLIN}};
    LASTS(20, poll(all, 2, 20));
    SHOW(poll(all, 3, -1));
    SHOW(all[2].revents);
    pthread_t writer = spawn(write_later);
    SHOW(ppoll(all, 2, NULL, NULL));
    pthread_join(writer, NULL);
    close(ends[1]);
    SHOW(poll(all, 2, 0));
    SHOW(all[0].revents + 100 * all[1].revents);
}

CASE(selects) {
    pipe(ends);
    fd_set set = {0};
    struct timeval left = {0, 20000};
    FD_SET(ends[0], &set);
    LASTS(20, select(ends[0] + 1, &set, NULL, NULL, &left));
    SHOW(left.tv_usec + FD_ISSET(ends[0], &set));
    FD_SET(ends[0], &set);
    spawn(write_later);
    SHOW(syscall(SYS_select, ends[0] + 1, &set, NULL, NULL, NULL));
    close(ends[0]);
    SHOW(pselect(ends[0] + 1, &set, NULL, NULL, NULL, NULL));
}

CASE(epolls) {
    pipe(ends);
    int epoll = epoll_create1(0);
    struct epoll_event event = {EPOLLIN | EPOLLET};
    epoll_ctl(epoll, EPOLL_CTL_ADD, ends[0], &event);
    spawn(write_later);
    SHOW(epoll_wait(epoll, &event, 1, -1));
    LASTS(20, epoll_pwait(epoll, &event, 1, 20, NULL));
    LASTS(20, syscall(441 /* epoll_pwait2 */, epoll, &event, 1, SPAN(20), NULL, 8));
    SHOW(epoll_wait(999, &event, 1, 20));
}

static void send_big(void) {
    if (!fork()) {
        for (int i = 0; i < sizeof big; i += 997) big[i] = i;
        _exit(writev(ends[1], (struct iovec[]){{big, 5}, {big + 5, sizeof big - 5}}, 2) != sizeof big);
    }
    close(ends[1]);
    rest(10);
}

static void check_big(void) {
    for (int i = 0; i < sizeof big; i += 997) assert(big[i] == (char)i);
    wait(&word);
    SHOW(word);
    SHOW(read(ends[0], big, 1));
}

CASE(long_write_to_pipe) {
    pipe(ends);
    SHOW(read(ends[1], big, 1));
    SHOW(read(ends[0], big, 0));
    send_big();
    for (long done = 0; done < sizeof big;) done += read(ends[0], big + done, sizeof big - done);
    check_big();
}

CASE(long_write_to_socket) {
    connect_ends();
    send_big();
    SHOW(recv(ends[0], big, sizeof big, MSG_WAITALL));
    check_big();
}

CASE(copies) {
    int from = open("from", O_CREAT | O_RDWR, 0600), to = open("to", O_CREAT | O_RDWR, 0600);
    char text[9] = "";
    write(from, "abcd", 4);
    SHOW(copy_file_range(from, &(off_t){1}, to, NULL, 1 << 30, 0));
    SHOW(sendfile(to, from, &(off_t){0}, 2));
    pread(to, text, 8, 0), puts(text);
}

CASE(sockets) {
    connect_ends();
    SHOW(recv(ends[0], big, 1, MSG_DONTWAIT));
    for (int i = 0; i < 5000; i++) write(ends[1], "x", 1);
    SHOW(recv(ends[0], big, 5000, MSG_WAITALL));
    SHOW(sendfile(ends[1], open("/proc/self/exe", O_RDONLY), NULL, 4));
    SHOW(recv(ends[0], big, 4, MSG_WAITALL));
    setsockopt(ends[1], SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){0, 40000}, sizeof(struct timeval));
    LASTS(20, read(ends[1], big, 1));
    SHOW(shutdown(ends[1], SHUT_WR));
    SHOW(read(ends[0], big, 1));
    handle(SIGPIPE, 0);
    SHOW(write(ends[1], big, sizeof big));
    SHOW(caught);
}

CASE(datagrams) {
    socketpair(AF_UNIX, SOCK_DGRAM, 0, ends);
    struct iovec one = {&byte, 1};
    struct mmsghdr two[2] = {{{.msg_iov = &one, .msg_iovlen = 1}}, {{.msg_iov = &one, .msg_iovlen = 1}}};
    spawn(write_later);
    SHOW(recvmsg(ends[0], &two[0].msg_hdr, 0));
    SHOW(sendmmsg(ends[1], two, 2, 0));
    SHOW(recvmmsg(ends[0], two, 2, MSG_WAITFORONE, NULL));
}

CASE(closing) {
    for (int way = 0; way < 2; way++) {
        pipe(ends);
        write(ends[1], "x", 1);
        way ? dup2(0, ends[1]) : syscall(SYS_close_range, ends[1], ends[1], 0);
        SHOW(read(ends[0], big, 9));
        SHOW(read(ends[0], big, 9));
    }
}

CASE(timers) {
    int first = timerfd_create(CLOCK_MONOTONIC, 0), timer = dup(first);
    long fired, began = now();
    struct itimerspec old;
    timerfd_settime(first, 0, &(struct itimerspec){*SPAN(5), *SPAN(20)}, NULL);
    close(first);
    SHOW(read(timer, &fired, 8) == 8 && now() - began >= 20 * MS);
    rest(30);
    SHOW(read(timer, &fired, 8) == 8 && fired >= 5);
    rest(10);
    timerfd_settime(timer, 0, &(struct itimerspec){0}, &old);
    SHOW(old.it_interval.tv_nsec);
    SHOW(poll(&(struct pollfd){timer, POLLIN}, 1, 20));
    SHOW(timerfd_gettime(0, &old));
    SHOW(alarm(1000));
    SHOW(alarm(0) > 900);
}

CASE(interruptions) {
    struct timespec left = {0};
    pipe(ends);
    ring_often(0);
    SHOW(read(ends[0], big, 1));
    SHOW(pause());
    SHOW(poll(NULL, 0, -1));
    SHOW(epoll_wait(epoll_create1(0), (void *)big, 1, -1));
    SHOW(syscall(SYS_futex, &word, FUTEX_WAIT, 0, NULL));
    SHOW(nanosleep(SPAN(1000000), &left));
    SHOW(left.tv_sec > 900);
    SHOW(write(ends[1], big, sizeof big) == fcntl(ends[1], F_GETPIPE_SZ));
}

CASE(restarts) {
    pipe(ends);
    int child = fork();
    if (!child) rest(20), write_later(NULL), rest(20), _exit(3);
    ring_often(SA_RESTART);
    SHOW(read(ends[0], big, 9));
    SHOW(status_of(child));
}

CASE(masks) {
    sigset_t one = {0}, none = {0};
    sigaddset(&one, SIGRTMIN);
    sigprocmask(SIG_BLOCK, &one, NULL);
    handle(SIGRTMIN, 0);
    LASTS(20, sigtimedwait(&one, NULL, SPAN(20)));
    if (!fork()) {
        for (int i = 0; i < 4; i++) rest(5), kill(getppid(), SIGRTMIN);
        _exit(0);
    }
    SHOW(sigwaitinfo(&one, NULL));
    SHOW(ppoll(NULL, 0, NULL, &none));
    LASTS(20, poll(NULL, 0, 20));
    SHOW(pselect(0, NULL, NULL, NULL, NULL, &none));
    SHOW(sigsuspend(&none));
    SHOW(caught);
}

CASE(signal_files) {
    sigset_t all;
    struct signalfd_siginfo info;
    sigfillset(&all), sigprocmask(SIG_BLOCK, &all, NULL);
    struct pollfd file = {dup(signalfd(-1, &all, 0)), POLLIN};
    SHOW(poll(&file, 1, 5));
    int child = fork();
    if (!child) rest(5), sigqueue(getppid(), SIGUSR1, (union sigval){42}), rest(5), _exit(3);
    SHOW(poll(&file, 1, -1));
    SHOW(read(file.fd, &info, 8));
    for (int i = 0; i < 2; i++) {
        SHOW(read(file.fd, &info, sizeof info));
        printf("%d %d %d %d %d\n", info.ssi_signo, info.ssi_code, info.ssi_pid == child, info.ssi_int, info.ssi_status);
    }
    SHOW(poll(&file, 1, 5));
}

CASE(trapped_instruction_keeps_handler) {
    sigset_t all;
    handle(SIGSEGV, 0);
    sigfillset(&all), sigprocmask(SIG_BLOCK, &all, NULL);
    SHOW(__rdtsc() > 0);
    raise(SIGSEGV);
    SHOW(caught);
    sigprocmask(SIG_UNBLOCK, &all, NULL);
    SHOW(caught);
}

static void *doze(void *unused) { return (void *)(long)pause(); }

static void *crash(void *null) { return *(void **)null; }

static void *execute(void *unused) { return (void *)(long)execl("/bin/sh", "sh", "-c", "sleep 0.01 & wait; exit 7", NULL); }

CASE(signal_to_thread) {
    handle(SIGUSR1, 0);
    for (pthread_t thread = spawn(doze); pthread_tryjoin_np(thread, NULL); rest(1)) pthread_kill(thread, SIGUSR1);
    SHOW(caught > 0);
}

CASE(ends_of_processes) {
    setrlimit(RLIMIT_CORE, &(struct rlimit){0});
    for (int way = 0; way < 8; way++) {
        int child = fork();
        if (!child) {
            if (way == 0) pipe(ends), spawn(write_later), pthread_exit(NULL);
            spawn(doze);
            if (way == 1) exit(4);
            if (way == 2) abort();
            if (way == 3) raise(SIGKILL);
            if (way == 4) spawn(crash);
            if (way == 5) spawn(execute);
            pause();
        }
        if (way >= 6) rest(5), kill(child, way == 6 ? SIGTERM : SIGKILL);
        SHOW(status_of(child) & ~WCOREFLAG);
    }
    SHOW(wait(NULL));
}

CASE(children) {
    siginfo_t info;
    int child;
    SHOW(posix_spawn(&child, "/absent", NULL, NULL, (char *[]){"absent", NULL}, NULL));
    SHOW(system("echo a | cat; exit 2"));
    pipe(ends);
    if (!(child = fork())) _exit(read(ends[0], big, 1));
    kill(child, SIGSTOP);
    write_later(NULL);
    rest(20);
    SHOW(waitpid(child, NULL, WNOHANG));
    int handle = syscall(SYS_pidfd_open, child, 0);
    SHOW(syscall(SYS_pidfd_send_signal, handle, SIGCONT, NULL, 0));
    SHOW(waitid(P_PID, child, &info, WEXITED | WNOWAIT));
    SHOW(info.si_status);
    SHOW(poll(&(struct pollfd){handle, POLLIN}, 1, -1));
}

CASE(death_of_parent) {
    pipe(ends);
    if (!fork()) {
        if (!fork()) prctl(PR_SET_PDEATHSIG, SIGKILL), kill(getppid(), SIGTERM);
        pause();
    }
    close(ends[1]);
    SHOW(read(ends[0], big, 1));
}

CASE(locks) {
    struct flock whole = {F_WRLCK};
    int file = creat("lock", 0600);
    flock(file, LOCK_EX), fcntl(file, F_SETLKW, &whole);
    SHOW(flock(creat("lock", 0600), LOCK_EX | LOCK_NB));
    long began = now();
    int child = fork();
    if (!child) {
        SHOW(flock(creat("lock", 0600), LOCK_EX) == 0 && now() - began >= 20 * MS);
        SHOW(fcntl(file, F_SETLKW, &whole) == 0 && now() - began >= 40 * MS);
        _exit(0);
    }
    rest(20), flock(file, LOCK_UN);
    rest(20), close(file);
    SHOW(status_of(child));
}

CASE(files) {
    struct stat about;
    struct statx more;
    SHOW(mkdir("folder/", 0700));
    SHOW(creat("absent/file", 0600));
    int file = creat("folder/a", 0600);
    SHOW(open("folder/a", O_CREAT | O_EXCL, 0600));
    SHOW(pwrite(file, "abc", 3, 5));
    SHOW(fsync(file) | fdatasync(file) | ftruncate(file, 7) | rename("folder/a", "folder/b"));
    SHOW(fsync(eventfd(0, 0)));
    SHOW(rmdir("folder"));
    fstat(file, &about), statx(AT_FDCWD, "folder/b", 0, STATX_ALL, &more);
    SHOW(about.st_size);
    SHOW(labs(time(NULL) - about.st_mtime) < 1000 && more.stx_mtime.tv_nsec == about.st_mtim.tv_nsec);
    futimens(file, (struct timespec[]){{5}, {5}}), fstat(file, &about);
    SHOW(about.st_mtime);
    SHOW(unlink("folder/b") | rmdir("folder"));
}

CASE(flags_that_change_through_a_duplicate) {
    pipe(ends);
    int twin = dup(ends[0]);
    write(ends[1], "a", 1);
    SHOW(read(ends[0], big, 1));
    fcntl(twin, F_SETFL, O_NONBLOCK);
    SHOW(read(ends[0], big, 1));
    ioctl(twin, FIONBIO, &(int){0});
    if (!fork()) rest(10), write(ends[1], "b", 1), _exit(0);
    SHOW(read(ends[0], big, 1));
}

static void pass_bytes_without_blocking(void) {
    for (int i = 0; i < 3; i++) {
        SHOW(like_go(SYS_write, ends[1], "ab", 2) + write(ends[1], "c", 1) + send(ends[1], "d", 1, 0));
        SHOW(writev(ends[1], &(struct iovec){"e", 1}, 1) + recv(ends[0], big, 1, 0) + read(ends[0], big, 1));
        SHOW(like_go(SYS_read, ends[0], big, 9) == 3 && !memcmp(big, "cde", 3));
        SHOW(like_go(SYS_read, ends[0], big, 9));
        SHOW(read(ends[0], big, 9));
    }
}

CASE(only_a_send_that_asks_for_it_does_not_block) {
    socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
    long sent = 0, more;
    while ((more = send(ends[1], big, 1000, MSG_DONTWAIT)) > 0) sent += more;
    SHOW(more);
    int child = fork();
    if (!child) rest(10), _exit(recv(ends[0], big, sent + 1000, MSG_WAITALL) != sent + 1000);
    SHOW(waitpid(child, NULL, WNOHANG));
    SHOW(send(ends[1], big, 1000, 0));
    SHOW(status_of(child));
}

static void await_two_bytes(void) {
    pthread_t writer = spawn(write_later);
    SHOW(like_go(SYS_read, ends[0], big, 9));
    pthread_join(writer, NULL), spawn(write_later);
    SHOW(read(ends[0], big, 9));
}

CASE(a_descriptor_with_shortcuts_begins_to_block) {
    socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends);
    pass_bytes_without_blocking();
    if (!fork()) pass_bytes_without_blocking(), fcntl(ends[0], F_SETFL, 0), _exit(0);
    wait(NULL), await_two_bytes();
    fcntl(ends[0], F_SETFL, O_NONBLOCK), pass_bytes_without_blocking();
    close(ends[0]), close(ends[1]), pipe(ends);
    await_two_bytes();
}

static void *open_pipe_later(void *unused) {
    rest(10);
    int own = open("pipe", word ? O_RDONLY : O_WRONLY);
    if (word) read(own, &byte, 1);
    else if (other_word) write(own, "x", 1);
    return close(own), NULL;
}

CASE(named_pipes) {
    unlink("pipe"), mkfifo("pipe", 0600);
    SHOW(open("pipe", O_WRONLY | O_NONBLOCK));
    for (int round = 0; round < 3; round++) {
        word = round == 2, other_word = round == 1;
        long began = now();
        pthread_t other = spawn(open_pipe_later);
        int own = open("pipe", word ? O_WRONLY | O_CREAT | O_TRUNC : O_RDONLY, 0600);
        SHOW(now() - began >= 10 * MS), SHOW(fcntl(own, F_GETFL) & O_NONBLOCK);
        SHOW(word ? write(own, "x", 1) : read(own, &byte, 1));
        pthread_join(other, NULL), close(own);
    }
    ring_often(0);
    SHOW(open("pipe", O_RDONLY));
}

// A stop interrupts only some calls. The parent repeats its stops until the call has ended.
static void pause_during(long (*call)(void)) {
    int child = fork(), status;
    if (!child) _exit(call() < 0 ? errno : 0);
    while (!waitpid(child, &status, WNOHANG)) rest(5), kill(child, SIGSTOP), rest(5), kill(child, SIGCONT);
    puts(strerror(WEXITSTATUS(status)));
}

static long await_events(void) { return epoll_wait(epoll_create1(0), &(struct epoll_event){0}, 1, -1); }

static long await_no_signal(void) { return sigwaitinfo(&(sigset_t){0}, NULL); }

static long poll_briefly(void) { return poll(NULL, 0, 40); }

static long read_with_timeout(void) {
    setsockopt(ends[0], SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){999}, sizeof(struct timeval));
    return read(ends[0], &byte, 1);
}

CASE(pauses) {
    connect_ends();
    pause_during(await_events), pause_during(await_no_signal), pause_during(poll_briefly), pause_during(read_with_timeout);
}

// rustix finds the vDSO by the kernel's own copy of the auxiliary vector.
CASE(all_ways_to_the_clock_agree) {
    unsigned long pair[2], vdso = 0;
    for (int file = open("/proc/self/auxv", O_RDONLY); read(file, pair, 16) == 16;)
        if (*pair == AT_SYSINFO_EHDR) vdso = pair[1];
    char *function = dlsym(dlopen("linux-vdso.so.1", RTLD_LAZY), "__vdso_clock_gettime");
    int (*read_clock)(int, struct timespec *) = (void *)(function - getauxval(AT_SYSINFO_EHDR) + vdso);
    struct timespec own;
    struct timex state = {0};
    long before = reading(CLOCK_REALTIME) / MS / 1000;
    read_clock(CLOCK_REALTIME, &own);
    SHOW(ntp_adjtime(&state) >= 0);
    SHOW(before <= own.tv_sec && own.tv_sec <= state.time.tv_sec && state.time.tv_sec <= reading(CLOCK_REALTIME) / MS / 1000);
}
