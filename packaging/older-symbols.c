/* Keeps programs that are built on Debian 12 loadable with glibc 2.34 and the libstdc++ of GCC 11 (Enterprise Linux 9).
 *
 * The Swift runtime calls three functions that got a new symbol version later. packaging/build redirects those calls
 * here with the linker's --wrap, and packaging/check-programs finds any further ones. */
#include <complex.h>

/* C defines cabs as hypot of the two parts, and its symbol version has not changed. */
double __wrap_hypot(double x, double y) { return cabs(__builtin_complex(x, y)); }
float __wrap_hypotf(float x, float y) { return cabsf(__builtin_complex(x, y)); }

/* std::condition_variable::wait. The newer version differs only for cancelled threads, and Haven cancels none. */
void haven_older_wait(void *condition, void *lock);
__asm__(".symver haven_older_wait, _ZNSt18condition_variable4waitERSt11unique_lockISt5mutexE@GLIBCXX_3.4.11");
void __wrap__ZNSt18condition_variable4waitERSt11unique_lockISt5mutexE(void *condition, void *lock) {
    haven_older_wait(condition, lock);
}
