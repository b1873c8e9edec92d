// Preloaded into every process of a lab host. A sync takes as many milliseconds as /etc/sync-delay has bytes.
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static long long milliseconds(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000LL + now.tv_nsec / 1000000;
}

static int delayed(long call, int descriptor) {
    long long start = milliseconds();
    struct stat delay;
    // The delay is read repeatedly, so that the end of a stall releases the syncs that wait.
    while (stat("/etc/sync-delay", &delay) == 0 && milliseconds() - start < delay.st_size) usleep(10000);
    return (int)syscall(call, descriptor);
}

int fsync(int descriptor) { return delayed(SYS_fsync, descriptor); }
int fdatasync(int descriptor) { return delayed(SYS_fdatasync, descriptor); }
