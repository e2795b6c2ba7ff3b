// Counts ten times a second in the file `count`, and logs each number with its own clock. `ticking N` crashes at N.
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

static void announce(int count) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  printf("tick %d at %ld%09ld\n", count, now.tv_sec, now.tv_nsec);
  fflush(stdout);
}

static void follow_null(void) { *(volatile int *)0 = 1; }

int main(int argc, char **argv) {
  chdir(getenv("QUORATE_DATA"));
  if (getenv("VERBOSE")) fprintf(stderr, "verbose %s\n", getenv("VERBOSE"));
  for (int count = 1;; count += 2) {
    FILE *file = fopen("count", "w");
    fprintf(file, "%d", count);
    fclose(file);
    // The supervisor sees no stop between these two.
    announce(count);
    announce(count + 1);
    if (argc > 1 && count >= atoi(argv[1])) follow_null();
    usleep(200000);
  }
}
