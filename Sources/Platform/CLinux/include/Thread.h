/* Starting threads. Header-only, as CLinux.h, which includes it. */
#ifndef HAVEN_THREAD_H
#define HAVEN_THREAD_H

#include <pthread.h>

/* Starts a detached thread; 0 or -errno. */
static inline long haven_thread_start_detached(void *(*body)(void *), void *context) {
    pthread_t thread;
    int failure = pthread_create(&thread, NULL, body, context);
    if (failure == 0) pthread_detach(thread);
    return -(long)failure;
}

/* Names the calling thread (up to 15 bytes), keeps signals away from it and puts it under SCHED_OTHER. */
static inline void haven_thread_become_worker(const char *name) {
    sigset_t all;
    struct sched_param normal = {.sched_priority = 0};
    prctl(PR_SET_NAME, name, 0, 0, 0);
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, NULL);
    sched_setscheduler(0, SCHED_OTHER, &normal);
}

/* Has the calling thread run 0.1 ms at a time where others want its processor (Linux 6.12 and later; others ignore it): by
   default the kernel lets it go on for some milliseconds when somebody becomes ready. 0 or -errno. */
static inline long haven_thread_use_short_slices(void) {
    struct {
        uint32_t size, policy;
        uint64_t flags;
        int32_t nice;
        uint32_t priority;
        uint64_t runtime, deadline, period;
    } attributes = {.size = 48, .policy = SCHED_OTHER, .runtime = 100000};
    attributes.nice = getpriority(PRIO_PROCESS, 0);
    return syscall(SYS_sched_setattr, 0, &attributes, 0) < 0 ? -(long)errno : 0;
}

#endif
