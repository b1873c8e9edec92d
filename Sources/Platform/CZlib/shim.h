/* zlib: compression of HTTP responses. */
#ifndef HAVEN_CZLIB_H
#define HAVEN_CZLIB_H

#include <zlib.h>

/* deflateInit2 is a macro, which Swift cannot call. */
static inline int haven_deflate_init(z_stream *stream, int level, int window_bits, int memory_level) {
    return deflateInit2(stream, level, Z_DEFLATED, window_bits, memory_level, Z_DEFAULT_STRATEGY);
}

#endif
