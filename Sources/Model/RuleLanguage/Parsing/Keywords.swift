/// HAProxy's names, including those that Haven lacks, so that a missing feature is not reported as a typing error.
enum Keywords {
    private static func list(_ text: String) -> [String] { text.split(whereSeparator: \.isWhitespace).map(String.init) }

    /// The criteria that imply a match method, such as `path_beg`, with their fetch.
    static let criteria: [String: (fetch: String, method: MatchMethod)] = {
        var criteria: [String: (fetch: String, method: MatchMethod)] = [
            "ssl_fc_sni_end": ("ssl_fc_sni", .suffix), "ssl_fc_sni_reg": ("ssl_fc_sni", .regex),
        ]
        for fetch: String in list("base cook hdr path shdr url urlp") {
            for method: MatchMethod in [.prefix, .suffix, .substring, .directory, .domain, .regex, .length] {
                criteria["\(fetch)_\(method.rawValue)"] = (fetch, method)
            }
        }
        return criteria
    }()

    /// The definitions of the predefined ACLs.
    static let predefinedACLs: [String: String] = [
        "TRUE": "always_true", "FALSE": "always_false", "LOCALHOST": "src 127.0.0.1/8 ::1", "HTTP": "req.proto_http",
        "HTTP_1.0": "req.ver 1.0", "HTTP_1.1": "req.ver 1.1", "HTTP_2.0": "req.ver 2.0",
        "HTTP_CONTENT": "req.hdr_val(content-length) gt 0", "HTTP_URL_ABS": "url_reg ^[^/:]*://",
        "HTTP_URL_SLASH": "url_beg /", "HTTP_URL_STAR": "url *", "METH_CONNECT": "method CONNECT",
        "METH_DELETE": "method DELETE", "METH_GET": "method GET HEAD", "METH_HEAD": "method HEAD",
        "METH_OPTIONS": "method OPTIONS", "METH_POST": "method POST", "METH_PUT": "method PUT",
        "METH_TRACE": "method TRACE", "WAIT_END": "wait_end", "REQ_CONTENT": "req.len gt 0",
    ]

    /// The statuses that have an error page.
    static let errorStatuses: [Int] = [
        200, 400, 401, 403, 404, 405, 407, 408, 410, 413, 421, 422, 425, 429, 500, 501, 502, 503, 504,
    ]

    static let unsupportedACLs: [String] = ["RDP_COOKIE"]

    static let unsupportedTags: [String] = list(
        """
        B CC CS T Ta Tc Td Tl Th Ti Tq TR Tr Tt Tu Tw U ac bc bi bp bq fc lc hr hrl hs hsl r rc sc si sp sq sslc sslv
        t tr trg trl ts tsc
        """
    )

    static func isUnsupported(fetch name: String) -> Bool { matches(name, fetches) }
    static func isUnsupported(converter name: String) -> Bool { matches(name, converters) }
    static func isUnsupported(action name: String) -> Bool { matches(name, actions) }

    /// An entry that ends in `*` stands for a family of names.
    private static func matches(_ name: String, _ entries: [String]) -> Bool {
        entries.contains { $0.hasSuffix("*") ? name.hasPrefix($0.dropLast()) : name == $0 }
    }

    private static let fetches: [String] = list(
        """
        avg_queue base32 baseq bc_* be_conn be_conn_free be_id be_server_timeout be_sess_rate
        be_tunnel_timeout bin capture.* connslots cook_cnt cook_val cookie cpu_* cur_* date_us distcc_* dst_conn
        dst_is_local env fc_* fcgi.* fe_client_timeout fe_conn fe_defbe fe_id fe_req_rate fe_sess_rate http_auth_bearer
        http_auth_pass http_auth_type http_auth_user http_first_req internal.* ipv4 ipv6 last_rule_* lat_ns_* lua.*
        meth nbproc payload* prio_* proc queue rand rdp_cookie* rep_ssl_hello_type req.body* req.cook_cnt req.cook_val
        req.hdr_names req.hdrs_bin req.payload* req.rdp_cookie* req.ssl_alpn req.ssl_ec_ext
        req.ssl_st_ext req.ssl_ver req_rdp_cookie* req_ssl_ver res.body* res.cache_* res.comp* res.cook*
        res.hdr_names res.hdrs res.hdrs_bin res.len res.payload* res.ssl_hello_type res.ver resp_ver sc_* sc0_* sc1_*
        sc2_* scook* set-cookie so_id so_name src_bytes_* src_clr_* src_conn_* src_get_* src_gpc* src_http_* src_inc_*
        src_is_local src_kbytes_* src_sess_* src_updt_conn_cnt srv_conn* srv_id srv_iweight srv_queue
        srv_sess_rate srv_uweight srv_weight ssl_bc* ssl_c_* ssl_f_* ssl_fc_al* ssl_fc_ci* ssl_fc_client_* ssl_fc_e*
        ssl_fc_has_* ssl_fc_is_resumed ssl_fc_npn ssl_fc_protocol* ssl_fc_se* ssl_fc_u* ssl_s_* stopping table_*
        thread url32 url32+src url_ip url_port urlp_val
        """
    )

    private static let converters: [String] = list(
        """
        add_item aes_gcm_dec and be2dec be2hex bytes capture-req capture-res cpl crc32
        crc32c cut_crlf debug digest djb2 even fix_* hex2i hmac htonl http_date json
        json_query jwt_* language ltime ltrim lua.* map_beg_* map_dir_* map_dom_* map_end_* map_int_* map_ip_*
        map_reg_* map_regm map_str_* map_sub_* mqtt_* nbsrv neg odd or port_only protobuf rtrim sdbm
        secure_memcmp set-var sha1 sha2 srv_queue table_* ub64dec ub64enc ungrpc unset-var url_enc utime wt6
        xor xxh3 xxh32 xxh64
        """
    )

    private static let actions: [String] = list(
        """
        add-acl cache-store cache-use capture del-acl del-map disable-l7-retry do-resolve early-hint
        expect-netscaler-cip expect-proxy lua.* normalize-uri ot-group replace-pathq replace-uri sc-inc-* sc-set-*
        send-spoe-group set-dst set-dst-port set-log-level set-map set-mark set-method set-nice set-pathq
        set-priority-* set-src set-src-port set-timeout set-tos set-uri silent-drop strict-mode
        switch-mode tarpit track-sc* wait-for-body wait-for-handshake
        """
    )
}
