/* The part of libssl that the proxy calls, with results as the system calls of CLinux give them: a count, 0 for the end,
 * or -errno. -EAGAIN waits for an event; every other error ends the connection. */
#ifndef HAVEN_CTLS_H
#define HAVEN_CTLS_H

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/sha.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <errno.h>
#include <stdint.h>

/* The socket under a session, as its BIO sees it. */
struct haven_wire {
    int fd;
    uint32_t state;
};

/* A read may give something. Cleared by a short read, for the socket is drained then. */
#define HAVEN_WIRE_READABLE 1u
/* The end was announced: reads must go on to it. */
#define HAVEN_WIRE_ENDS 2u
/* A write is waited for, be it one of the protocol itself in the middle of a read. */
#define HAVEN_WIRE_WRITES 4u
/* More follows what is written now, so that the kernel keeps an unfinished segment back for it. */
#define HAVEN_WIRE_MORE 8u
/* The socket was written to, after which the kernel may delay its ACKs. */
#define HAVEN_WIRE_DELAYS_ACKS 16u
/* The TLS session has read since its last write, so no segment has carried the ACK. */
#define HAVEN_WIRE_OWES_ACK 32u

/* A session over the wire, which must outlive it; NULL when memory is short. */
SSL *haven_tls_open(SSL_CTX *context, struct haven_wire *wire, int accepts);

/* Names and the contexts that stand in for them, NULL for the one that is asked; ordered by name without regard to case. A
 * name may begin with "*." for any one label, and be nobody's, whatever wildcard covers it. */
struct haven_tls_name {
    const char *name;
    SSL_CTX *context;
    int is_nobodys;
};

/* Lets the client's server name pick the context, with its versions, ciphers, protocols and what it asks of clients. The
 * context takes over the names (from malloc) and a reference to each of their contexts. Where none fits: the context
 * itself, or an alert if it is strict. 0 for success. */
int haven_tls_set_names(SSL_CTX *context, struct haven_tls_name *names, size_t count, int strict);

/* Protocols in the form of ALPN that a server agrees to, most wanted first; copied. 0 for success. */
int haven_tls_set_protocols(SSL_CTX *context, const uint8_t *list, size_t count);

/* Keys of session tickets, 80 bytes each: name, HMAC key, AES key. The first one seals, all open. 0 for success. */
#define HAVEN_TICKET_KEY_BYTES 80
#define HAVEN_TICKET_KEYS 3
int haven_tls_set_ticket_keys(SSL_CTX *context, const uint8_t *keys, size_t count);

/* Sessions with a server go on in later connections: the context keeps the newest ones, and lets none go on for longer than
 * that after the handshake in which the server showed its certificate. 0 for success. */
#define HAVEN_KEPT_SESSIONS 16
int haven_tls_keep_sessions(SSL_CTX *context, long seconds);
/* Offers the server to go on with a kept session, if there is one; it is kept no more. To be called before the handshake. */
void haven_tls_resume(SSL *session);
/* Keeps a session again that has served once more, where its protocol allows that. To be called after the handshake. */
void haven_tls_note_resumed(SSL *session);

/* Calls `body` with each DNS name and the common name of a certificate. */
void haven_tls_names_of(X509 *certificate, void *context, void (*body)(void *context, const char *name, size_t count));

/* Whether a certificate is valid for every name and address of another one, and so can stand in for it. */
int haven_tls_covers(X509 *certificate, X509 *other);

/* The end of a certificate's validity in seconds since 1970; 0 if it is malformed. */
int64_t haven_tls_not_after(X509 *certificate);

static inline long haven_tls_result(SSL *session, int result) {
    switch (SSL_get_error(session, result)) {
    case SSL_ERROR_WANT_READ:
    case SSL_ERROR_WANT_WRITE: return -EAGAIN;
    case SSL_ERROR_ZERO_RETURN: return 0;
    case SSL_ERROR_SYSCALL: return -ECONNRESET;
    default: return -EPROTO;
    }
}

static inline long haven_tls_handshake(SSL *session) {
    ERR_clear_error();
    int result = SSL_do_handshake(session);
    return result == 1 ? 1 : haven_tls_result(session, result);
}

/* Why the last call on this thread failed: OpenSSL's error code, HAVEN_TLS_UNVERIFIED with the result of verification, or
 * 0 if the peer went away. */
#define HAVEN_TLS_UNVERIFIED 0x80000000u
static inline uint32_t haven_tls_failure(const SSL *session) {
    unsigned long error = ERR_peek_error();
    if (ERR_GET_LIB(error) != ERR_LIB_SSL) error = ERR_peek_last_error();
    if (ERR_SYSTEM_ERROR(error)) return 0;
    int reason = ERR_GET_LIB(error) == ERR_LIB_SSL ? ERR_GET_REASON(error) : 0;
    if (reason == SSL_R_UNEXPECTED_EOF_WHILE_READING) return 0;
    long result = reason == SSL_R_CERTIFICATE_VERIFY_FAILED ? SSL_get_verify_result(session) : X509_V_OK;
    return result == X509_V_OK ? (uint32_t)error : HAVEN_TLS_UNVERIFIED | (uint32_t)result;
}

/* A static text for such a code, or for a timeout. It is OpenSSL's, with the usual cause where that is obscure. */
#define HAVEN_TLS_TIMEOUT 1u
static inline const char *haven_tls_failure_text(uint32_t code) {
    switch (code) {
    case 0: return "connection closed";
    case HAVEN_TLS_TIMEOUT: return "timeout";
    case HAVEN_TLS_UNVERIFIED | X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
        return "unknown CA: unable to get local issuer certificate";
    case HAVEN_TLS_UNVERIFIED | X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
        return "unknown CA: self-signed certificate in certificate chain";
    case ERR_PACK(ERR_LIB_SSL, 0, SSL_R_WRONG_VERSION_NUMBER): return "not TLS: wrong version number";
    case ERR_PACK(ERR_LIB_SSL, 0, SSL_R_PACKET_LENGTH_TOO_LONG): return "not TLS: packet length too long";
    case ERR_PACK(ERR_LIB_SSL, 0, SSL_R_HTTP_REQUEST): return "not TLS: http request";
    case ERR_PACK(ERR_LIB_SSL, 0, SSL_R_CALLBACK_FAILED): return "no certificate for the server name";
    }
    if (code & HAVEN_TLS_UNVERIFIED) return X509_verify_cert_error_string(code & ~HAVEN_TLS_UNVERIFIED);
    const char *text = ERR_reason_error_string(code);
    return text ? text : "unknown error";
}

static inline long haven_tls_read(SSL *session, void *buffer, size_t size) {
    ERR_clear_error();
    size_t count = 0;
    int result = SSL_read_ex(session, buffer, size, &count);
    return result == 1 ? (long)count : haven_tls_result(session, result);
}

static inline long haven_tls_peek(SSL *session, void *buffer, size_t size) {
    ERR_clear_error();
    size_t count = 0;
    int result = SSL_peek_ex(session, buffer, size, &count);
    return result == 1 ? (long)count : haven_tls_result(session, result);
}

static inline long haven_tls_write(SSL *session, const void *buffer, size_t size) {
    ERR_clear_error();
    size_t count = 0;
    int result = SSL_write_ex(session, buffer, size, &count);
    if (result == 1) return (long)count;
    long error = haven_tls_result(session, result);
    return error == 0 ? -EPIPE : error;
}

/* Says that nothing more will be sent; as far as the socket takes it now. */
static inline void haven_tls_say_end(SSL *session) {
    if (SSL_in_init(session)) return;
    ERR_clear_error();
    SSL_shutdown(session);
    ERR_clear_error();
}

/* Forms that Swift cannot reach. */
static inline int haven_tls_set_versions(SSL_CTX *context, int lowest) {
    return SSL_CTX_set_min_proto_version(context, lowest);
}
/* For a new context this is MinProtocol of the system's openssl.cnf, or 0. */
static inline int haven_tls_lowest_version(SSL_CTX *context) { return (int)SSL_CTX_get_min_proto_version(context); }
static inline int haven_tls_set_highest_version(SSL_CTX *context, int highest) {
    return SSL_CTX_set_max_proto_version(context, highest);
}
static inline void haven_tls_prefer_client_ciphers(SSL_CTX *context) {
    SSL_CTX_clear_options(context, SSL_OP_CIPHER_SERVER_PREFERENCE);
}
static inline void haven_tls_set_defaults(SSL_CTX *context) {
    SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER
        | SSL_MODE_RELEASE_BUFFERS);
    SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION | SSL_OP_CIPHER_SERVER_PREFERENCE
        | SSL_OP_PRIORITIZE_CHACHA);
    SSL_CTX_set_read_ahead(context, 1);
}
/* An end without a good-bye counts as one: where the bytes themselves tell whether they are complete. */
static inline void haven_tls_believe_ends(SSL_CTX *context) {
    SSL_CTX_set_options(context, SSL_OP_IGNORE_UNEXPECTED_EOF);
}
/* The same for one session, from now on. */
static inline void haven_tls_believe_end(SSL *session) { SSL_set_options(session, SSL_OP_IGNORE_UNEXPECTED_EOF); }
static inline int haven_tls_add_chain(SSL_CTX *context, X509 *certificate) {
    return (int)SSL_CTX_add1_chain_cert(context, certificate);
}
static inline int haven_tls_set_server_name(SSL *session, const char *name) {
    return (int)SSL_set_tlsext_host_name(session, name);
}
static inline void haven_tls_cache_nothing(SSL_CTX *context) {
    SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
}
/* Every connection makes a whole handshake. */
static inline void haven_tls_refuse_tickets(SSL_CTX *context) {
    SSL_CTX_set_options(context, SSL_OP_NO_TICKET);
    SSL_CTX_set_num_tickets(context, 0);
}
/* Whether reading a PEM file stopped because nothing more is in it, and not at something broken. */
static inline int haven_tls_has_read_all(void) {
    return ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
}
static inline int haven_tls_up_ref(SSL_CTX *context) { return SSL_CTX_up_ref(context); }

#endif
