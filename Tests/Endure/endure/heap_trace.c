// Preloaded into every process of a lab host. While /run/heap.trace exists, havend appends its heap in use every second.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <malloc.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static void *sample(void *unused) {
    for (;; sleep(1)) {
        int trace = open("/run/heap.trace", O_WRONLY | O_APPEND | O_CLOEXEC);
        if (trace < 0) continue;
        struct mallinfo2 heap = mallinfo2();
        dprintf(trace, "%d %zu\n", getpid(), (heap.uordblks + heap.hblkhd) / 1024);
        close(trace);
    }
    return unused;
}

__attribute__((constructor)) static void start(void) {
    if (strcmp(program_invocation_short_name, "havend") != 0) return;
    // The thread must not take the agent's signals.
    sigset_t all, former;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &former);
    pthread_t thread;
    pthread_create(&thread, NULL, sample, NULL);
    pthread_sigmask(SIG_SETMASK, &former, NULL);
}
