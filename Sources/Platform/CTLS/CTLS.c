#include "CTLS.h"

#include <openssl/core_names.h>
#include <openssl/rand.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/socket.h>
#include <time.h>

/* By default OpenSSL frees its global state in exit(), while other threads may still use it. */
__attribute__((constructor)) static void skip_cleanup_at_exit(void) {
    OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, NULL);
}

/* MARK: The wire */

static int wire_read(BIO *bio, char *buffer, int size) {
    struct haven_wire *wire = BIO_get_data(bio);
    BIO_clear_retry_flags(bio);
    if (!(wire->state & HAVEN_WIRE_READABLE)) {
        BIO_set_retry_read(bio);
        return -1;
    }
    ssize_t count;
    do count = recv(wire->fd, buffer, (size_t)size, MSG_DONTWAIT);
    while (count < 0 && errno == EINTR);
    if (count > 0) {
        wire->state |= HAVEN_WIRE_OWES_ACK;
        if (count < size && !(wire->state & HAVEN_WIRE_ENDS)) wire->state &= ~HAVEN_WIRE_READABLE;
        return (int)count;
    }
    if (count == 0) BIO_set_flags(bio, BIO_FLAGS_IN_EOF);
    if (count < 0 && errno == EAGAIN) {
        wire->state &= ~HAVEN_WIRE_READABLE;
        BIO_set_retry_read(bio);
    }
    return (int)count;
}

static int wire_write(BIO *bio, const char *buffer, int size) {
    struct haven_wire *wire = BIO_get_data(bio);
    BIO_clear_retry_flags(bio);
    ssize_t count;
    int flags = MSG_DONTWAIT | MSG_NOSIGNAL | (wire->state & HAVEN_WIRE_MORE ? MSG_MORE : 0);
    do count = send(wire->fd, buffer, (size_t)size, flags);
    while (count < 0 && errno == EINTR);
    if (count > 0) wire->state = (wire->state | HAVEN_WIRE_DELAYS_ACKS) & ~HAVEN_WIRE_OWES_ACK;
    if (count < 0 && errno == EAGAIN) {
        wire->state |= HAVEN_WIRE_WRITES;
        BIO_set_retry_write(bio);
    }
    return (int)count;
}

static long wire_control(BIO *bio, int command, long number, void *pointer) {
    (void)number;
    (void)pointer;
    /* By this libssl tells the end of a connection from its failure. */
    if (command == BIO_CTRL_EOF) return BIO_test_flags(bio, BIO_FLAGS_IN_EOF) != 0;
    return command == BIO_CTRL_FLUSH || command == BIO_CTRL_DUP;
}

static BIO_METHOD *wire_method;
static int names_index;
static int protocols_index;
static int tickets_index;
static int kept_index;
static int begun_index;
static pthread_once_t prepared = PTHREAD_ONCE_INIT;

struct names {
    size_t count;
    int strict;
    struct haven_tls_name *list;
};

struct protocols {
    size_t count;
    uint8_t list[];
};

struct tickets {
    size_t count;
    uint8_t keys[];
};

struct kept {
    pthread_mutex_t lock;
    long seconds;
    size_t count;
    SSL_SESSION *list[HAVEN_KEPT_SESSIONS];
};

static void free_kept(void *parent, void *pointer, CRYPTO_EX_DATA *data, int index, long argument, void *more) {
    (void)parent, (void)data, (void)index, (void)argument, (void)more;
    struct kept *kept = pointer;
    if (!kept) return;
    for (size_t at = 0; at < kept->count; at++) SSL_SESSION_free(kept->list[at]);
    pthread_mutex_destroy(&kept->lock);
    free(kept);
}

static void free_names(void *parent, void *pointer, CRYPTO_EX_DATA *data, int index, long argument, void *more) {
    (void)parent, (void)data, (void)index, (void)argument, (void)more;
    struct names *names = pointer;
    if (!names) return;
    for (size_t at = 0; at < names->count; at++) {
        free((void *)names->list[at].name);
        SSL_CTX_free(names->list[at].context);
    }
    free(names->list);
    free(names);
}

static void free_plain(void *parent, void *pointer, CRYPTO_EX_DATA *data, int index, long argument, void *more) {
    (void)parent, (void)data, (void)index, (void)argument, (void)more;
    free(pointer);
}

static void free_tickets(void *parent, void *pointer, CRYPTO_EX_DATA *data, int index, long argument, void *more) {
    (void)parent, (void)data, (void)index, (void)argument, (void)more;
    struct tickets *tickets = pointer;
    if (!tickets) return;
    OPENSSL_cleanse(tickets->keys, tickets->count * HAVEN_TICKET_KEY_BYTES);
    free(tickets);
}

static void prepare(void) {
    names_index = SSL_CTX_get_ex_new_index(0, NULL, NULL, NULL, free_names);
    protocols_index = SSL_CTX_get_ex_new_index(0, NULL, NULL, NULL, free_plain);
    tickets_index = SSL_CTX_get_ex_new_index(0, NULL, NULL, NULL, free_tickets);
    kept_index = SSL_CTX_get_ex_new_index(0, NULL, NULL, NULL, free_kept);
    begun_index = SSL_SESSION_get_ex_new_index(0, NULL, NULL, NULL, NULL);
    wire_method = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "haven wire");
    if (!wire_method) return;
    BIO_meth_set_read(wire_method, wire_read);
    BIO_meth_set_write(wire_method, wire_write);
    BIO_meth_set_ctrl(wire_method, wire_control);
}

SSL *haven_tls_open(SSL_CTX *context, struct haven_wire *wire, int accepts) {
    pthread_once(&prepared, prepare);
    if (!wire_method) return NULL;
    SSL *session = SSL_new(context);
    BIO *bio = session ? BIO_new(wire_method) : NULL;
    if (!bio) {
        SSL_free(session);
        return NULL;
    }
    BIO_set_data(bio, wire);
    BIO_set_init(bio, 1);
    SSL_set_bio(session, bio, bio);
    if (accepts) SSL_set_accept_state(session);
    else SSL_set_connect_state(session);
    return session;
}

/* MARK: Names */

static const struct haven_tls_name *find(const struct names *names, const char *wanted) {
    size_t low = 0, high = names->count;
    while (low < high) {
        size_t middle = (low + high) / 2;
        int order = strcasecmp(wanted, names->list[middle].name);
        if (order == 0) return &names->list[middle];
        if (order < 0) high = middle;
        else low = middle + 1;
    }
    return NULL;
}

static const struct haven_tls_name *find_covering(const struct names *names, const char *wanted) {
    const struct haven_tls_name *found = find(names, wanted);
    const char *rest = strchr(wanted, '.');
    char wildcard[257];
    if (!found && rest && strlen(rest) < sizeof wildcard - 1) {
        wildcard[0] = '*';
        strcpy(wildcard + 1, rest);
        found = find(names, wildcard);
    }
    return found && !found->is_nobodys ? found : NULL;
}

/* The server name of a hello (RFC 6066 section 3): the length of a list of one, its type, its length, and it. What has
 * another form is refused by libssl later. */
static int read_name(SSL *session, char name[256]) {
    const unsigned char *bytes;
    size_t count;
    if (SSL_client_hello_get0_ext(session, TLSEXT_TYPE_server_name, &bytes, &count) != 1) return 0;
    if (count < 5 || bytes[2] != TLSEXT_NAMETYPE_host_name) return 0;
    size_t length = (size_t)bytes[3] << 8 | bytes[4];
    if (length != count - 5 || length > 255) return 0;
    memcpy(name, bytes + 5, length);
    name[length] = 0;
    return 1;
}

/* The name decides before anything else of the hello counts: a session that another name has let in must not spare its
 * client what this one asks. */
static int pick_name(SSL *session, int *alert, void *argument) {
    const struct names *names = argument;
    char wanted[256];
    const struct haven_tls_name *found = read_name(session, wanted) ? find_covering(names, wanted) : NULL;
    *alert = SSL_AD_UNRECOGNIZED_NAME;
    if (!found) return names->strict ? SSL_CLIENT_HELLO_ERROR : SSL_CLIENT_HELLO_SUCCESS;
    if (!found->context) return SSL_CLIENT_HELLO_SUCCESS;
    *alert = SSL_AD_INTERNAL_ERROR;
    if (!SSL_set_SSL_CTX(session, found->context)) return SSL_CLIENT_HELLO_ERROR;
    /* SSL_set_SSL_CTX does not copy these. */
    SSL_set_verify(session, SSL_CTX_get_verify_mode(found->context), NULL);
    if (SSL_set_min_proto_version(session, SSL_CTX_get_min_proto_version(found->context)) != 1
        || SSL_set_max_proto_version(session, SSL_CTX_get_max_proto_version(found->context)) != 1)
        return SSL_CLIENT_HELLO_ERROR;
    return SSL_CLIENT_HELLO_SUCCESS;
}

/* Tells the client whether its name meant anything. */
static int acknowledge_name(SSL *session, int *alert, void *argument) {
    (void)alert;
    const char *wanted = SSL_get_servername(session, TLSEXT_NAMETYPE_host_name);
    return wanted && find_covering(argument, wanted) ? SSL_TLSEXT_ERR_OK : SSL_TLSEXT_ERR_NOACK;
}

int haven_tls_set_names(SSL_CTX *context, struct haven_tls_name *list, size_t count, int strict) {
    pthread_once(&prepared, prepare);
    struct names *names = calloc(1, sizeof *names);
    if (!names) return -ENOMEM;
    *names = (struct names){count, strict, list};
    if (SSL_CTX_set_ex_data(context, names_index, names) != 1) {
        free(names);
        return -ENOMEM;
    }
    SSL_CTX_set_client_hello_cb(context, pick_name, names);
    SSL_CTX_set_tlsext_servername_callback(context, acknowledge_name);
    SSL_CTX_set_tlsext_servername_arg(context, names);
    return 0;
}

void haven_tls_names_of(X509 *certificate, void *context, void (*body)(void *context, const char *name, size_t count)) {
    GENERAL_NAMES *names = X509_get_ext_d2i(certificate, NID_subject_alt_name, NULL, NULL);
    for (int at = 0; names && at < sk_GENERAL_NAME_num(names); at++) {
        const GENERAL_NAME *name = sk_GENERAL_NAME_value(names, at);
        if (name->type != GEN_DNS) continue;
        body(context, (const char *)ASN1_STRING_get0_data(name->d.dNSName), (size_t)ASN1_STRING_length(name->d.dNSName));
    }
    GENERAL_NAMES_free(names);
    char common[256];
    int count = X509_NAME_get_text_by_NID(X509_get_subject_name(certificate), NID_commonName, common, sizeof common);
    if (count > 0) body(context, common, (size_t)count);
}

int haven_tls_covers(X509 *certificate, X509 *other) {
    GENERAL_NAMES *own = X509_get_ext_d2i(certificate, NID_subject_alt_name, NULL, NULL);
    GENERAL_NAMES *wanted = X509_get_ext_d2i(other, NID_subject_alt_name, NULL, NULL);
    int covers = wanted || X509_subject_name_cmp(certificate, other) == 0;
    for (int at = 0; covers && at < sk_GENERAL_NAME_num(wanted); at++) {
        covers = 0;
        for (int index = 0; !covers && index < sk_GENERAL_NAME_num(own); index++)
            covers = GENERAL_NAME_cmp(sk_GENERAL_NAME_value(own, index), sk_GENERAL_NAME_value(wanted, at)) == 0;
    }
    GENERAL_NAMES_free(own);
    GENERAL_NAMES_free(wanted);
    return covers;
}

int64_t haven_tls_not_after(X509 *certificate) {
    struct tm end;
    return ASN1_TIME_to_tm(X509_get0_notAfter(certificate), &end) == 1 ? (int64_t)timegm(&end) : 0;
}

/* MARK: Protocols */

static int pick_protocol(
    SSL *session, const unsigned char **chosen, unsigned char *length, const unsigned char *offered, unsigned int count,
    void *argument
) {
    (void)session;
    const struct protocols *protocols = argument;
    unsigned char *found;
    int result = SSL_select_next_proto(
        &found, length, protocols->list, (unsigned int)protocols->count, offered, count);
    if (result != OPENSSL_NPN_NEGOTIATED) return SSL_TLSEXT_ERR_NOACK;
    *chosen = found;
    return SSL_TLSEXT_ERR_OK;
}

int haven_tls_set_protocols(SSL_CTX *context, const uint8_t *list, size_t count) {
    pthread_once(&prepared, prepare);
    struct protocols *protocols = malloc(sizeof *protocols + count);
    if (!protocols) return -ENOMEM;
    protocols->count = count;
    memcpy(protocols->list, list, count);
    if (SSL_CTX_set_ex_data(context, protocols_index, protocols) != 1) {
        free(protocols);
        return -ENOMEM;
    }
    SSL_CTX_set_alpn_select_cb(context, pick_protocol, protocols);
    return 0;
}

/* MARK: Tickets */

static int ticket_key(
    SSL *session, unsigned char *name, unsigned char *iv, EVP_CIPHER_CTX *cipher, EVP_MAC_CTX *mac, int seals
) {
    const struct tickets *tickets = SSL_CTX_get_ex_data(SSL_get_SSL_CTX(session), tickets_index);
    if (!tickets || tickets->count == 0) return 0;
    size_t at = 0;
    if (seals) {
        if (RAND_bytes(iv, EVP_MAX_IV_LENGTH) != 1) return -1;
        memcpy(name, tickets->keys, 16);
    } else {
        while (at < tickets->count && CRYPTO_memcmp(name, tickets->keys + at * HAVEN_TICKET_KEY_BYTES, 16) != 0) at++;
        if (at == tickets->count) return 0;
    }
    const uint8_t *key = tickets->keys + at * HAVEN_TICKET_KEY_BYTES;
    OSSL_PARAM parameters[] = {
        OSSL_PARAM_construct_octet_string(OSSL_MAC_PARAM_KEY, (void *)(key + 16), 32),
        OSSL_PARAM_construct_utf8_string(OSSL_MAC_PARAM_DIGEST, "sha256", 0),
        OSSL_PARAM_construct_end(),
    };
    if (EVP_MAC_CTX_set_params(mac, parameters) != 1) return -1;
    if (EVP_CipherInit_ex(cipher, EVP_aes_256_cbc(), NULL, key + 48, iv, seals) != 1) return -1;
    if (seals) return 1;
    /* A new ticket has a new lifetime: one after the other would let a client in long after its certificate has expired. */
    if (SSL_get_verify_mode(session) != SSL_VERIFY_NONE) return 1;
    /* 2: opened, and a new ticket shall be given: another key seals by now, or this one was for one use (RFC 8446
     * appendix C.4). */
    return at > 0 || SSL_version(session) >= TLS1_3_VERSION ? 2 : 1;
}

int haven_tls_set_ticket_keys(SSL_CTX *context, const uint8_t *keys, size_t count) {
    pthread_once(&prepared, prepare);
    if (count > HAVEN_TICKET_KEYS) return -EINVAL;
    struct tickets *tickets = malloc(sizeof *tickets + count * HAVEN_TICKET_KEY_BYTES);
    if (!tickets) return -ENOMEM;
    tickets->count = count;
    memcpy(tickets->keys, keys, count * HAVEN_TICKET_KEY_BYTES);
    if (SSL_CTX_set_ex_data(context, tickets_index, tickets) != 1) {
        free(tickets);
        return -ENOMEM;
    }
    return SSL_CTX_set_tlsext_ticket_key_evp_cb(context, ticket_key) == 1 ? 0 : -EINVAL;
}

/* MARK: Sessions with servers */

/* Takes over the reference and returns 1, or leaves it to the caller. No thread waits for another one's lock. */
static int keep(struct kept *kept, SSL_SESSION *fresh) {
    if (!kept || !SSL_SESSION_is_resumable(fresh) || pthread_mutex_trylock(&kept->lock) != 0) return 0;
    SSL_SESSION *oldest = NULL;
    if (kept->count == HAVEN_KEPT_SESSIONS) {
        oldest = kept->list[0];
        kept->count--;
        memmove(kept->list, kept->list + 1, kept->count * sizeof kept->list[0]);
    }
    kept->list[kept->count++] = fresh;
    pthread_mutex_unlock(&kept->lock);
    SSL_SESSION_free(oldest);
    return 1;
}

static int keep_new(SSL *session, SSL_SESSION *fresh) {
    /* A session that follows from another one has a copy of its time: that of the handshake with a certificate. */
    if (!SSL_SESSION_get_ex_data(fresh, begun_index))
        SSL_SESSION_set_ex_data(fresh, begun_index, (void *)(intptr_t)time(NULL));
    return keep(SSL_CTX_get_ex_data(SSL_get_SSL_CTX(session), kept_index), fresh);
}

int haven_tls_keep_sessions(SSL_CTX *context, long seconds) {
    pthread_once(&prepared, prepare);
    struct kept *kept = calloc(1, sizeof *kept);
    if (!kept) return -ENOMEM;
    pthread_mutex_init(&kept->lock, NULL);
    kept->seconds = seconds;
    if (SSL_CTX_set_ex_data(context, kept_index, kept) != 1) {
        free_kept(NULL, kept, NULL, 0, 0, NULL);
        return -ENOMEM;
    }
    SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_CLIENT | SSL_SESS_CACHE_NO_INTERNAL);
    SSL_CTX_sess_set_new_cb(context, keep_new);
    return 0;
}

/* One whose connection was cut is worth nothing any more, and neither is an old one. */
static int is_good(const SSL_SESSION *session, long seconds) {
    long now = (long)time(NULL);
    long begun = (long)(intptr_t)SSL_SESSION_get_ex_data(session, begun_index);
    return SSL_SESSION_is_resumable(session) && now - begun < seconds
        && SSL_SESSION_get_time(session) + SSL_SESSION_get_timeout(session) > now;
}

void haven_tls_resume(SSL *session) {
    struct kept *kept = SSL_CTX_get_ex_data(SSL_get_SSL_CTX(session), kept_index);
    if (!kept || pthread_mutex_trylock(&kept->lock) != 0) return;
    SSL_SESSION *newest = NULL;
    while (!newest && kept->count > 0) {
        newest = kept->list[--kept->count];
        if (is_good(newest, kept->seconds)) break;
        SSL_SESSION_free(newest);
        newest = NULL;
    }
    pthread_mutex_unlock(&kept->lock);
    if (newest) SSL_set_session(session, newest);
    SSL_SESSION_free(newest);
}

void haven_tls_note_resumed(SSL *session) {
    /* A ticket of TLS 1.3 is for one use (RFC 8446 appendix C.4), and the server has sent new ones. */
    if (!SSL_session_reused(session) || SSL_version(session) >= TLS1_3_VERSION) return;
    SSL_SESSION *own = SSL_get1_session(session);
    if (own && !keep_new(session, own)) SSL_SESSION_free(own);
}
