/* libnghttp2: HTTP/2 framing and HPACK. Only what version 1.43 has may be called. */
#ifndef HAVEN_CNGHTTP2_H
#define HAVEN_CNGHTTP2_H

#include <dlfcn.h>
#include <malloc.h>
#include <nghttp2/nghttp2.h>

/* Returned by versions that limit the CONTINUATION frames of a header block themselves. */
#define HAVEN_NGHTTP2_TOO_MANY_CONTINUATIONS (-905)

/* Turns off the rate limits of newer versions, so that the proxy's own limits always apply. The one on "glitches" also
   counts DATA frames that were on their way when the proxy reset a stream, and would end a shared connection for them. */
static inline void haven_nghttp2_allow_resets(nghttp2_option *option) {
    const char *names[] = {"nghttp2_option_set_stream_reset_rate_limit", "nghttp2_option_set_glitch_rate_limit"};
    for (size_t index = 0; index < sizeof names / sizeof *names; index++) {
        void (*set)(nghttp2_option *, uint64_t, uint64_t) = dlsym(NULL, names[index]);
        if (set) set(option, UINT32_MAX, UINT32_MAX);
    }
}

/* An allocator whose user data is the number of bytes in use. */
static inline void *haven_nghttp2_counted(void *memory, void *used) {
    *(long *)used += (long)malloc_usable_size(memory);
    return memory;
}
static inline void *haven_nghttp2_malloc(size_t size, void *used) { return haven_nghttp2_counted(malloc(size), used); }
static inline void *haven_nghttp2_calloc(size_t count, size_t size, void *used) {
    return haven_nghttp2_counted(calloc(count, size), used);
}
static inline void haven_nghttp2_free(void *memory, void *used) {
    if (!memory) return;
    *(long *)used -= (long)malloc_usable_size(memory);
    free(memory);
}
static inline void *haven_nghttp2_realloc(void *memory, size_t size, void *used) {
    long before = (long)malloc_usable_size(memory);
    void *moved = realloc(memory, size);
    if (moved || size == 0) *(long *)used -= before;
    return haven_nghttp2_counted(moved, used);
}
static inline nghttp2_mem haven_nghttp2_allocator(long *used) {
    return (nghttp2_mem){used, haven_nghttp2_malloc, haven_nghttp2_free, haven_nghttp2_calloc, haven_nghttp2_realloc};
}

#endif
