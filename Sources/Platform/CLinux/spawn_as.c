#define _GNU_SOURCE 1
#include "CLinux.h"
#include <linux/sched.h>

/* What the new process does before it becomes the program. It shares this process's memory: system calls only, made
   directly where glibc would change all threads of a process; returns only with an error number. */
static int become(const struct haven_spawn_request *request) {
    const struct haven_identity *identity = request->identity;
    struct sched_param normal = {.sched_priority = 0};
    struct sigaction standard = {.sa_handler = SIG_DFL};
    sigset_t none;
    for (int signal = 1; signal < NSIG; signal++) sigaction(signal, &standard, NULL);
    if (request->new_session ? setsid() < 0 : setpgid(0, 0) < 0) return errno;
    if (sched_setscheduler(0, SCHED_OTHER, &normal) < 0) return errno;
    for (int i = 0; i < request->count; i++)
        if (dup2(request->descriptors[i], i) < 0) return errno;
    closefrom(request->count);
    if (identity) {
        if (identity->user != 0 && !identity->keeps_limits && haven_lower_limits() < 0) return errno;
        if (syscall(SYS_setgroups, (size_t)identity->group_count, identity->groups) < 0) return errno;
        if (syscall(SYS_setresgid, identity->group, identity->group, identity->group) < 0) return errno;
        if (syscall(SYS_setresuid, identity->user, identity->user, identity->user) < 0) return errno;
    }
    if (request->directory && chdir(request->directory) < 0) return errno;
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
    execve(request->path, request->arguments, request->environment ? request->environment : environ);
    return errno;
}

/* Never inlined, so that the child leaves the parent's stack frame alone. A cgroup that cannot be joined is no error:
   a resource must be stopped even then. */
__attribute__((noinline, noreturn)) static void run_child(const struct haven_spawn_request *request, int cgroup,
                                                          int mask, volatile int *failure) {
    if (cgroup >= 0) syscall(SYS_write, syscall(SYS_openat, cgroup, "cgroup.procs", O_WRONLY | O_CLOEXEC), "0", 1);
    if (mask >= 0) umask((mode_t)mask);
    *failure = become(request);
    _exit(127);
}

/* vfork with the child created in the cgroup; negative where that is not available. Moving a process instead waits for
   an RCU grace period, which blocks the caller for milliseconds. glibc has no wrapper before 2.39, and syscall() cannot
   return twice on one stack. */
static pid_t clone_into(const struct haven_spawn_request *request, int cgroup, int mask, volatile int *failure) {
    long child = -1;
#ifdef __x86_64__
    struct clone_args arguments = {
        .flags = CLONE_VM | CLONE_VFORK | CLONE_INTO_CGROUP, .exit_signal = SIGCHLD, .cgroup = (unsigned)cgroup};
    __asm__ volatile("syscall"
                     : "=a"(child)
                     : "0"((long)SYS_clone3), "D"(&arguments), "S"(sizeof arguments)
                     : "rcx", "r11", "memory");
    if (child == 0) run_child(request, -1, mask, failure);
#endif
    return (pid_t)child;
}

long haven_spawn_in(const struct haven_spawn_request *request, int cgroup, int mask, pid_t *pid) {
    sigset_t all, before;
    /* Shared with the child, which runs first and alone. */
    volatile int failure = 0;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    pid_t child = cgroup < 0 ? -1 : clone_into(request, cgroup, mask, &failure);
    if (child < 0) child = vfork();
    if (child == 0) run_child(request, cgroup, mask, &failure);
    int reason = child < 0 ? errno : failure;
    if (child > 0 && reason) waitpid(child, NULL, 0);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    if (reason) return -(long)reason;
    *pid = child;
    return 0;
}
