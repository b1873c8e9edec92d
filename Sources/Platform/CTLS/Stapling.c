#include "Stapling.h"

#include <errno.h>
#include <openssl/err.h>
#include <openssl/ocsp.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

/* MARK: Reading */

/* Each entry names the digest by which it identifies the issuer. */
static OCSP_SINGLERESP *find_entry(OCSP_BASICRESP *basic, X509 *certificate, X509 *issuer) {
    for (int at = 0; at < OCSP_resp_count(basic); at++) {
        OCSP_SINGLERESP *entry = OCSP_resp_get0(basic, at);
        OCSP_CERTID *id = (OCSP_CERTID *)OCSP_SINGLERESP_get0_id(entry);
        ASN1_OBJECT *algorithm = NULL;
        OCSP_id_get0_info(NULL, &algorithm, NULL, NULL, id);
        const EVP_MD *digest = EVP_get_digestbyobj(algorithm);
        OCSP_CERTID *own = digest ? OCSP_cert_to_id(digest, certificate, issuer) : NULL;
        int matches = own && OCSP_id_cmp(own, id) == 0;
        OCSP_CERTID_free(own);
        if (matches) return entry;
    }
    return NULL;
}

/* Signed by the issuer, or by a responder that the issuer has authorized. */
static int is_authentic(OCSP_BASICRESP *basic, X509 *issuer) {
    X509_STORE *store = X509_STORE_new();
    STACK_OF(X509) *trusted = sk_X509_new_null();
    int result = store && trusted && sk_X509_push(trusted, issuer) > 0 && X509_STORE_add_cert(store, issuer) == 1
        && X509_STORE_set_flags(store, X509_V_FLAG_PARTIAL_CHAIN) == 1
        && OCSP_basic_verify(basic, trusted, store, OCSP_TRUSTOTHER | OCSP_NOEXPLICIT) == 1;
    sk_X509_free(trusted);
    X509_STORE_free(store);
    return result;
}

static int read_time(const ASN1_GENERALIZEDTIME *time, int64_t *seconds) {
    struct tm parts;
    if (!time || ASN1_TIME_to_tm(time, &parts) != 1) return 0;
    *seconds = (int64_t)timegm(&parts);
    return 1;
}

static int judge(OCSP_BASICRESP *basic, X509 *certificate, X509 *issuer, int64_t *this_update, int64_t *next_update) {
    OCSP_SINGLERESP *entry = find_entry(basic, certificate, issuer);
    if (!entry) return HAVEN_OCSP_OTHER_CERTIFICATE;
    if (!is_authentic(basic, issuer)) return HAVEN_OCSP_BAD_SIGNATURE;
    ASN1_GENERALIZEDTIME *from = NULL, *until = NULL;
    int status = OCSP_single_get0_status(entry, NULL, NULL, &from, &until);
    if (status != V_OCSP_CERTSTATUS_GOOD && status != V_OCSP_CERTSTATUS_REVOKED) return HAVEN_OCSP_UNKNOWN;
    if (!until) return HAVEN_OCSP_NO_NEXT_UPDATE;
    if (!read_time(from, this_update) || !read_time(until, next_update)) return HAVEN_OCSP_MALFORMED;
    return status == V_OCSP_CERTSTATUS_GOOD ? HAVEN_OCSP_GOOD : HAVEN_OCSP_REVOKED;
}

int haven_ocsp_read(
    const uint8_t *bytes, size_t count, X509 *certificate, X509 *issuer, int64_t *this_update, int64_t *next_update
) {
    const uint8_t *end = bytes;
    OCSP_RESPONSE *response = count > 0 ? d2i_OCSP_RESPONSE(NULL, &end, (long)count) : NULL;
    OCSP_BASICRESP *basic = NULL;
    int result = HAVEN_OCSP_MALFORMED;
    if (response && end == bytes + count) {
        if (OCSP_response_status(response) != OCSP_RESPONSE_STATUS_SUCCESSFUL) result = HAVEN_OCSP_UNSUCCESSFUL;
        else basic = OCSP_response_get1_basic(response);
    }
    if (basic) result = judge(basic, certificate, issuer, this_update, next_update);
    OCSP_BASICRESP_free(basic);
    OCSP_RESPONSE_free(response);
    ERR_clear_error();
    return result;
}

/* MARK: Stapling */

struct staple {
    int64_t from, until;
    size_t count;
    uint8_t bytes[];
};

static int staple_index;
static pthread_once_t prepared = PTHREAD_ONCE_INIT;

static void free_staple(void *parent, void *pointer, CRYPTO_EX_DATA *data, int index, long argument, void *more) {
    (void)parent, (void)data, (void)index, (void)argument, (void)more;
    free(pointer);
}

static void prepare(void) { staple_index = X509_get_ex_new_index(0, NULL, NULL, NULL, free_staple); }

/* libssl has chosen among the context's certificates by now. */
static int send_staple(SSL *session, void *argument) {
    (void)argument;
    X509 *certificate = SSL_get_certificate(session);
    const struct staple *staple = certificate ? X509_get_ex_data(certificate, staple_index) : NULL;
    int64_t now = (int64_t)time(NULL);
    if (!staple || now < staple->from || now >= staple->until) return SSL_TLSEXT_ERR_NOACK;
    void *copy = OPENSSL_memdup(staple->bytes, staple->count);
    if (!copy) return SSL_TLSEXT_ERR_NOACK;
    SSL_set_tlsext_status_ocsp_resp(session, copy, (long)staple->count);
    return SSL_TLSEXT_ERR_OK;
}

int haven_ocsp_staple(
    SSL_CTX *context, X509 *certificate, const uint8_t *bytes, size_t count, int64_t from, int64_t until
) {
    pthread_once(&prepared, prepare);
    SSL_CTX_set_tlsext_status_cb(context, send_staple);
    /* Several contexts may present one certificate. */
    if (X509_get_ex_data(certificate, staple_index)) return 0;
    struct staple *staple = malloc(sizeof *staple + count);
    if (!staple) return -ENOMEM;
    *staple = (struct staple){from, until, count};
    memcpy(staple->bytes, bytes, count);
    if (X509_set_ex_data(certificate, staple_index, staple) == 1) return 0;
    free(staple);
    return -ENOMEM;
}
