// Each case asserts the effect of a fault. The nodes connect at once, and a fault lasts from 100 to 300 ms.
#include "common.h"

#include <sys/timex.h>

static int kind = SOCK_STREAM, arrival;
static char text[16];

static void until(long ms) { rest(ms - (now() - began) / MS); }

static int is_at(long ms) { return labs(now() - began - ms * MS) < 10 * MS; }

static struct sockaddr_in *address(void) {
    static struct sockaddr_in own;
    own = (struct sockaddr_in){AF_INET, htons(7000), {inet_addr("127.0.3.4")}};
    return &own;
}

static int serve(void) {
    int own = socket(AF_INET, kind, 0);
    assert(!bind(own, address(), sizeof *address()));
    return listen(own, 1) ? own : accept(own, NULL, NULL);
}

static int dial(void) {
    int own = socket(AF_INET, kind, 0);
    rest(5);
    return connect(own, address(), sizeof *address()) ? -errno : own;
}

static void nothing(void) {}

static void with_fault(void (*first)(void), void (*second)(void), const char *begin, const char *end) {
    began = now();
    int one = start(0, first), other = start(1, second);
    until(100), order(begin);
    until(300), order(end);
    assert(!status_of(one) && !status_of(other));
}

static void with_cut(void (*first)(void), void (*second)(void)) {
    with_fault(first, second, "{\"cut\":{\"from\":0,\"to\":1,\"is_cut\":true}}", "{\"cut\":{\"from\":0,\"to\":1,\"is_cut\":false}}");
}

static void lose_power(int node) { order("{\"power-loss\":{\"node\":%d}}", node); }

static void with_delay(void (*first)(void), void (*second)(void)) {
    with_fault(first, second, "{\"delay\":{\"node\":1,\"delay_ms\":40}}", "{\"delay\":{\"node\":1,\"delay_ms\":0}}");
}

static void send_and_close(void) {
    int own = dial(), epoll = epoll_create1(0);
    struct epoll_event event = {EPOLLOUT};
    epoll_ctl(epoll, EPOLL_CTL_ADD, own, &event);
    until(150);
    write(own, "a", 1), writev(own, (struct iovec[]){{"b", 1}, {"c", 1}}, 2);
    sendfile(own, open("/proc/self/exe", O_RDONLY), &(off_t){1}, 3);
    close(own);
    assert(epoll_wait(epoll, &event, 1, 5) == 0);
}

static void receive_to_end(void) {
    int own = serve();
    assert(read(own, text, 1) == 1 && is_at(arrival));
    assert(recv(own, text, 9, MSG_WAITALL) == 5 && !strcmp(text, "bcELF") && is_at(arrival));
}

CASE(a_cut_holds_bytes_in_order) { arrival = 300, with_cut(send_and_close, receive_to_end); }

CASE(a_cut_has_a_direction) { arrival = 150, with_cut(receive_to_end, send_and_close); }

CASE(a_delay_holds_bytes) { arrival = 190, with_delay(send_and_close, receive_to_end); }

static void send_without_blocking(void) {
    int own = dial();
    fcntl(own, F_SETFL, O_NONBLOCK);
    for (int i = 0; i < 5; i++) until(i < 3 ? 50 : 150), like_go(SYS_write, own, "a", 1);
    until(350);
}

static void receive_three_and_two(void) {
    int own = serve();
    assert(recv(own, text, 3, MSG_WAITALL) == 3 && is_at(50));
    assert(read(own, text, 1) == 1 && is_at(arrival) && read(own, text, 1) == 1 && is_at(arrival));
}

CASE(a_cut_closes_shortcuts) { arrival = 300, with_cut(send_without_blocking, receive_three_and_two); }

CASE(a_delay_closes_shortcuts) { arrival = 190, with_delay(send_without_blocking, receive_three_and_two); }

static void shut_down(void) {
    int own = serve();
    until(150), shutdown(own, SHUT_RDWR);
    assert(read(own, text, 1) == 0 && is_at(150));
}

static void dial_thrice(void) {
    int own = dial();
    until(120);
    assert(dial() == -EHOSTUNREACH);
    assert(read(own, text, 1) == 0 && is_at(300));
    assert(dial() == -ECONNREFUSED);
}

CASE(without_silence_a_cut_holds_the_end_and_refuses_connections) { with_cut(shut_down, dial_thrice); }

static void listen_only(void) {
    int own = socket(AF_INET, kind, 0);
    assert(!bind(own, address(), sizeof *address()) && !listen(own, 9));
    until(400), fcntl(own, F_SETFL, O_NONBLOCK);
    for (int i = 0; i < arrival; i++) assert(accept(own, NULL, NULL) > 0);
    assert(accept(own, NULL, NULL) < 0);
}

static int begin_to_dial(void) {
    int own = socket(AF_INET, kind | SOCK_NONBLOCK, 0);
    assert(connect(own, address(), sizeof *address()) && errno == EINPROGRESS);
    return own;
}

static int await_room(int own) {
    int epoll = epoll_create1(0), error;
    struct epoll_event event = {EPOLLOUT | EPOLLET};
    epoll_ctl(epoll, EPOLL_CTL_ADD, own, &event);
    assert(epoll_wait(epoll, &event, 1, -1) == 1);
    return getsockopt(own, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){4}), error;
}

static void dial_across(void) {
    until(110);
    int impatient = socket(AF_INET, kind, 0), patient = begin_to_dial();
    setsockopt(impatient, SOL_SOCKET, SO_SNDTIMEO, &(struct timeval){0, 50000}, sizeof(struct timeval));
    assert(connect(impatient, address(), sizeof *address()) && errno == EINPROGRESS && is_at(160));
    close(impatient);
    assert(connect(patient, address(), sizeof *address()) && errno == EALREADY);
    int child = fork();
    if (!child) _exit(dial() < 0 || !is_at(300));
    assert(!await_room(patient) && is_at(300) && write(patient, "a", 1) == 1 && !status_of(child));
}

CASE(a_connection_attempt_hangs_until_the_cut_heals) { arrival = 2, with_cut(dial_across, listen_only); }

static void dial_in_vain(void) {
    until(95);
    assert(dial() == -ETIMEDOUT && is_at(127100) && await_room(begin_to_dial()) == ETIMEDOUT);
}

CASE(a_connection_attempt_times_out) {
    began = now();
    start(1, listen_only), until(50), lose_power(1);
    assert(!status_of(start(0, dial_in_vain)));
}

static char block[1 << 18];

static void receive_block(void) {
    assert(recv(serve(), block, sizeof block, MSG_WAITALL) == sizeof block && is_at(300));
    for (int i = 0; i < sizeof block; i++) assert(block[i] == (char)(i % 251));
}

static int dial_with_block(void) {
    int own = dial();
    for (int i = 0; i < sizeof block; i++) block[i] = i % 251;
    return until(150), own;
}

static void send_block(void) { assert(write(dial_with_block(), block, sizeof block) == sizeof block && is_at(300)); }

CASE(a_write_blocks_at_a_full_buffer) { with_cut(send_block, receive_block); }

static void send_block_without_blocking(void) {
    int own = dial_with_block(), size = 50000;
    fcntl(own, F_SETFL, O_NONBLOCK), setsockopt(own, SOL_SOCKET, SO_SNDBUF, &size, 4);
    assert(write(own, block, sizeof block) == size && write(own, block, 1) < 0 && errno == EAGAIN);
    assert(!poll(&(struct pollfd){own, POLLOUT}, 1, 20) && !await_room(own) && is_at(300));
    fcntl(own, F_SETFL, 0), write(own, block + size, sizeof block - size);
}

CASE(a_full_buffer_is_not_writable) { with_cut(send_block_without_blocking, receive_block); }

static void serve_for_ever(void) { serve(), pause(); }

static void with_power_loss(void (*peer)(void)) {
    began = now();
    start(1, serve_for_ever);
    int other = start(0, peer);
    until(100), lose_power(1), until(200), start(1, nothing);
    assert(!status_of(other));
}

static void hear_nothing(void) {
    int own = dial();
    assert(!poll(&(struct pollfd){own, POLLIN}, 1, 500) && write(own, "a", 1) == 1);
    assert(read(own, text, 1) < 0 && errno == ECONNRESET);
}

static void write_into_silence(void) {
    int own = dial();
    until(150), write(own, "a", 1);
    assert(read(own, text, 1) < 0 && errno == ECONNRESET && is_at(200));
}

static void keep_alive(void) {
    int own = dial();
    setsockopt(own, SOL_SOCKET, SO_KEEPALIVE, &(int){1}, 4);
    assert(read(own, text, 1) < 0 && is_at(200));
}

static void hear_the_end(void) { assert(read(dial(), text, 1) == 0 && is_at(100)); }

CASE(a_peer_hears_nothing_of_a_loss_of_power) { with_power_loss(hear_nothing); }
CASE(a_peer_that_writes_learns_of_it_after_the_reboot) { with_power_loss(write_into_silence); }
CASE(a_peer_with_keepalive_does_too) { with_power_loss(keep_alive); }
CASE(without_silence_a_peer_sees_the_connection_end) { with_power_loss(hear_the_end); }

static void send_datagrams(void) {
    until(150), sendto(socket(AF_INET, kind, 0), "a", 1, 0, address(), sizeof *address());
    until(350), write(dial(), "bb", 2);
}

static void receive_datagram(void) { assert(read(serve(), text, 9) == 1 + (arrival > 300) && is_at(arrival)); }

CASE(a_cut_drops_datagrams) { kind = SOCK_DGRAM, arrival = 355, with_cut(send_datagrams, receive_datagram); }

CASE(a_delay_holds_datagrams) { kind = SOCK_DGRAM, arrival = 190, with_delay(send_datagrams, receive_datagram); }

static void expect_reset(int own) { assert(read(own, text, 1) == -1 && errno == ECONNRESET && is_at(100)); }

static void reset_server(void) { expect_reset(serve()); }

static void reset_client(void) { expect_reset(dial()); }

CASE(both_ends_see_a_reset) { with_fault(reset_server, reset_client, "{\"disconnect\":{\"node\":0}}", "{\"disconnect\":{\"node\":0}}"); }

static void skewed(void) {
    long wall = reading(CLOCK_REALTIME), lead = wall - now();
    clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, SPAN(wall / MS + 4000), NULL);
    assert(is_at(100));
    for (long last = 0; reading(CLOCK_REALTIME) - now() - lead > 4000 * MS; last = now()) assert(now() > last);
    assert(is_at(260));
}

static void ask_ntp(void) {
    struct timex state = {0};
    assert(ntp_adjtime(&state) == TIME_OK && state.time.tv_sec == time(NULL) && state.maxerror == 1000);
    until(150), state.modes = 0;
    assert(ntp_adjtime(&state) == TIME_ERROR && state.time.tv_sec == time(NULL) && state.status & STA_UNSYNC);
}

static void steady(void) {
    long wall = reading(CLOCK_REALTIME);
    until(200);
    assert(reading(CLOCK_REALTIME) - wall < 210 * MS);
}

CASE(clocks_jump_and_drift) { with_fault(skewed, steady, "{\"clock\":{\"node\":0,\"offset_ms\":5000,\"drift_ppm\":-200000}}", "{\"clock\":{\"node\":0,\"offset_ms\":0,\"drift_ppm\":0}}"); }

CASE(a_wrong_clock_is_not_synchronised) { with_fault(ask_ntp, nothing, "{\"clock\":{\"node\":0,\"offset_ms\":5000,\"drift_ppm\":0}}", "\"crashes\""); }

static void break_disk(const char *error) { order("{\"break-disk\":{\"node\":0,\"error\":%s}}", error); }

static void fill_disk(void) {
    int file = open("data/a", O_WRONLY | O_APPEND);
    assert(write(file, block, 5000) == 4095 && write(file, block, 1) < 0 && errno == ENOSPC);
    assert(creat("data/b", 0600) < 0 && errno == ENOSPC && posix_fallocate(file, 0, 9000) == ENOSPC);
    assert(write(open("data/a", O_WRONLY), "n", 1) == 1 && !fsync(file));
}

CASE(a_full_disk_takes_only_what_fits) {
    mkdir("data", 0700), write(creat("data/a", 0600), "o", 1), break_disk("\"full\"");
    assert(!status_of(start(0, fill_disk)));
}

static void retry_sync(void) {
    int file = open("data/a", O_RDWR), early = open("data/a", O_RDONLY);
    char count = 0;
    do count++, pwrite(file, &count, 1, 0);
    while (!fsync(file));
    assert(errno == EIO && !fsync(file) && fsync(early) && !fsync(early) && !fsync(open("data/a", O_RDONLY)));
    assert(pread(file, text, 1, 0) == 1 && *text == count), _exit(count);
}

CASE(a_failed_sync_is_reported_once_and_never_repeated) {
    mkdir("data", 0700), write(creat("data/a", 0600), "", 1), break_disk("\"io\"");
    int status = status_of(start(0, retry_sync));
    order("{\"reboot\":{\"node\":0}}");
    assert(WIFEXITED(status) && read(open("data/a", O_RDONLY), text, 1) == 1 && *text == WEXITSTATUS(status) - 1);
}

CASE(damage_hits_the_data_and_not_the_zeros_behind_it) {
    mkdir("data", 0700), mkdir("data/folder", 0700), creat("data/empty", 0600), status_of(start(0, nothing));
    int file = open("data/folder/a", O_CREAT | O_RDWR, 0600), cuts = 0;
    for (int round = 0; round < 20; round++) {
        ftruncate(file, 0), pwrite(file, "some data", 9, 0), ftruncate(file, 100000), order("{\"corrupt\":{\"node\":0}}");
        long size = pread(file, block, sizeof block, 0);
        cuts += size < 9;
        assert(size < 9 || memcmp(block, "some data", 9) && !memcmp(block + 9, block + 10, size - 10));
    }
    assert(cuts > 0 && cuts < 20);
}

static void store(void) {
    mkdir("data", 0700);
    int file = creat("data/file", 0600);
    until(150), write(file, "a", 1), fsync(file);
    assert(is_at(250));
    until(350), write(file, "a", 1), fsync(file);
    assert(is_at(350));
}

CASE(a_disk_is_slow) { with_fault(store, nothing, "{\"slow-disk\":{\"node\":0,\"delay_ms\":50}}", "{\"slow-disk\":{\"node\":0,\"delay_ms\":0}}"); }

static void store_with_shortcuts(void) {
    mkdir("data", 0700);
    int file = creat("data/file", 0600);
    for (int i = 0; i < 3; i++) like_go(SYS_write, file, "a", 1);
    until(150), like_go(SYS_write, file, "a", 1);
    assert(is_at(200));
}

CASE(a_slow_disk_closes_shortcuts) {
    with_fault(store_with_shortcuts, nothing, "{\"slow-disk\":{\"node\":0,\"delay_ms\":50}}", "{\"slow-disk\":{\"node\":0,\"delay_ms\":0}}");
}

static void store_after_mprotect(void) {
    mkdir("data", 0700);
    int file = open("data/a", O_CREAT | O_RDWR, 0600);
    ftruncate(file, 1), fsync(file);
    char *byte = mmap(NULL, 1, PROT_READ, MAP_SHARED, file, 0);
    mprotect(byte, 1, PROT_READ | PROT_WRITE), *byte = 'n', pause();
}

CASE(an_unfollowed_mapping_keeps_its_data) {
    start(0, store_after_mprotect);
    rest(10), order("{\"power-loss\":{\"node\":0}}");
    assert(read(open("data/a", O_RDONLY), text, 1) == 1 && *text == 'n');
}

static long ticks, most_missed;

static void *tick(void *unused) {
    while (now() - began < 300 * MS) {
        long before = ++ticks;
        usleep(100);
        if (ticks - before > most_missed) most_missed = ticks - before;
    }
    return NULL;
}

static void stalled(void) { spawn(tick), tick(NULL), assert(most_missed > 10); }

static void fluent(void) { spawn(tick), tick(NULL), assert(most_missed < 4); }

CASE(a_stall_holds_one_thread) { with_fault(stalled, fluent, "{\"stall\":{\"node\":0,\"longest_ms\":10}}", "{\"stall\":{\"node\":0,\"longest_ms\":0}}"); }

static void work(void) {
    mkdir("data", 0700);
    int file = creat("data/file", 0600), log = creat("log", 0600), own = dial();
    until(50), write(log, "a", 1);
    until(100), write(own, "a", 1);
    until(150), write(file, "a", 1), fsync(file), write(file, "b", 1);
}

static void serve_and_rest(void) { serve(), until(500); }

static long stored(void) { return lseek(open("data/file", O_RDONLY), 0, SEEK_END); }

CASE(a_write_is_no_cue_for_a_sync) {
    began = now();
    start(1, serve_and_rest), start(0, work);
    order("{\"await\":{\"node\":0,\"kinds\":[\"sync\"],\"count\":1,\"timeout_ms\":900}}");
    assert(stored() == 1);
}

CASE(a_node_stands_still_at_its_cue_until_the_next_wait) {
    began = now();
    start(1, serve_and_rest), start(0, work);
    order("{\"await\":{\"node\":0,\"kinds\":[\"disk\"],\"count\":1,\"timeout_ms\":25}}"), assert(is_at(25));
    order("{\"await\":{\"node\":0,\"kinds\":[\"log\"],\"count\":1,\"timeout_ms\":900}}"), assert(is_at(50));
    order("{\"await\":{\"node\":0,\"kinds\":[{\"message\":1}],\"count\":1,\"timeout_ms\":900}}"), assert(is_at(100));
    order("{\"await\":{\"node\":0,\"kinds\":[\"disk\"],\"count\":3,\"timeout_ms\":900}}"), assert(is_at(150));
    for (int turn = 0; turn < 500; turn++) poll(NULL, 0, 0);
    assert(stored() == 1);
    rest(1), assert(stored() == 2);
}
