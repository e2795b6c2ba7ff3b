// Each case asserts the effect of a fault. The nodes connect at once, and a fault lasts from 100 to 300 ms.
#include "common.h"

static long began;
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

CASE(a_cut_holds_the_end_and_refuses_connections) { with_cut(shut_down, dial_thrice); }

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

static void steady(void) {
    long wall = reading(CLOCK_REALTIME);
    until(200);
    assert(reading(CLOCK_REALTIME) - wall < 210 * MS);
}

CASE(clocks_jump_and_drift) { with_fault(skewed, steady, "{\"clock\":{\"node\":0,\"offset_ms\":5000,\"drift_ppm\":-200000}}", "{\"clock\":{\"node\":0,\"offset_ms\":0,\"drift_ppm\":0}}"); }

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
