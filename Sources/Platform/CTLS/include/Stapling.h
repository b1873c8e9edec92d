/* OCSP stapling (RFC 6066 section 8, RFC 6960). Times are in seconds since 1970. */
#ifndef HAVEN_STAPLING_H
#define HAVEN_STAPLING_H

#include <openssl/ssl.h>
#include <stdint.h>

#define HAVEN_OCSP_GOOD 0
#define HAVEN_OCSP_REVOKED 1
#define HAVEN_OCSP_UNKNOWN 2
#define HAVEN_OCSP_MALFORMED 3
/* The responder sent an error, such as tryLater. */
#define HAVEN_OCSP_UNSUCCESSFUL 4
#define HAVEN_OCSP_OTHER_CERTIFICATE 5
#define HAVEN_OCSP_BAD_SIGNATURE 6
#define HAVEN_OCSP_NO_NEXT_UPDATE 7

/* What a DER response says about a certificate. The times are set for GOOD and REVOKED. */
int haven_ocsp_read(
    const uint8_t *bytes, size_t count, X509 *certificate, X509 *issuer, int64_t *this_update, int64_t *next_update);

/* Staples a copy of the response between the two times, whenever the context presents this certificate object. 0 for
 * success. */
int haven_ocsp_staple(
    SSL_CTX *context, X509 *certificate, const uint8_t *bytes, size_t count, int64_t from, int64_t until);

#endif
