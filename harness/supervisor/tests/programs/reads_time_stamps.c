// Preloaded into the supervisor itself, this stands for an allocator that reads the clock.
#include <sys/wait.h>

pid_t waitpid(pid_t pid, int *status, int options) {
    __builtin_ia32_rdtsc();
    return wait4(pid, status, options, 0);
}
