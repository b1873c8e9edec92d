/// How HAProxy 2.6 names and describes its fields.
extension StatisticsField {
    /// The names of all of HAProxy's fields by position, including those that Haven leaves empty.
    static let columns: [String] = """
        pxname svname qcur qmax scur smax slim stot bin bout dreq dresp ereq econ eresp wretr wredis status weight act
        bck chkfail chkdown lastchg downtime qlimit pid iid sid throttle lbtot tracked type rate rate_lim rate_max
        check_status check_code check_duration hrsp_1xx hrsp_2xx hrsp_3xx hrsp_4xx hrsp_5xx hrsp_other hanafail
        req_rate req_rate_max req_tot cli_abrt srv_abrt comp_in comp_out comp_byp comp_rsp lastsess last_chk last_agt
        qtime ctime rtime ttime agent_status agent_code agent_duration check_desc agent_desc check_rise check_fall
        check_health agent_rise agent_fall agent_health addr cookie mode algo conn_rate conn_rate_max conn_tot
        intercepted dcon dses wrew connect reuse cache_lookups cache_hits srv_icur src_ilim qtime_max ctime_max
        rtime_max ttime_max eint idle_conn_cur safe_conn_cur used_conn_cur need_conn_est uweight agg_server_status
        agg_server_check_status agg_check_status ssl_sess ssl_reused_sess ssl_failed_handshake h2_headers_rcvd
        h2_data_rcvd h2_settings_rcvd h2_rst_stream_rcvd h2_goaway_rcvd h2_detected_conn_protocol_errors
        h2_detected_strm_protocol_errors h2_rst_stream_resp h2_goaway_resp h2_open_connections h2_backend_open_streams
        h2_total_connections h2_backend_total_streams h1_open_connections h1_open_streams h1_total_connections
        h1_total_streams h1_bytes_in h1_bytes_out h1_spliced_bytes_in h1_spliced_bytes_out
        """.split(whereSeparator: \.isWhitespace).map(String.init)

    /// The position of the first field that comes from one of HAProxy's modules; the CSV has a `-` column before it.
    static let firstModuleColumn: Int = 103

    /// The origin, nature and scope in the typed and JSON formats, and the type of the value.
    var tags: FieldTags {
        switch self {
        case .proxyName, .serviceName: FieldTags("KNS", "str")
        case .queue, .currentSessions, .active, .backup, .idleConnections, .usedConnections: FieldTags("MGP", "u32")
        case .maxQueue, .maxSessions, .maxSessionRate, .maxRequestRate, .maxConnectionRate, .maxQueueTime,
            .maxConnectTime, .maxResponseTime, .maxTotalTime:
            FieldTags("MMP", "u32")
        case .sessionLimit, .sessionRateLimit: FieldTags("CLP", "u32")
        case .sessions, .bytesIn, .bytesOut, .deniedRequests, .deniedResponses, .requestErrors, .connectionErrors,
            .responseErrors, .retries, .redispatches, .checkFailures, .downTransitions, .balanced, .responses1xx,
            .responses2xx, .responses3xx, .responses4xx, .responses5xx, .responsesOther, .requests, .clientAborts,
            .serverAborts, .connections, .intercepted, .deniedConnections, .deniedSessions, .failedRewrites,
            .connectionAttempts, .connectionReuses, .internalErrors, .failedHandshakes, .fullHandshakes,
            .resumedHandshakes:
            FieldTags("MCP", "u64")
        case .status: FieldTags("SGP", "str")
        case .weight, .throttle, .queueTime, .connectTime, .responseTime, .totalTime, .userWeight:
            FieldTags("MaP", "u32")
        case .lastChange: FieldTags("MAP", "u32")
        case .downtime: FieldTags("MCP", "u32")
        case .queueLimit, .type, .checkRise, .checkFall, .checkHealth: FieldTags("CGS", "u32")
        case .process: FieldTags("KGP", "u32")
        case .proxyID, .serverID: FieldTags("KGS", "u32")
        case .tracked, .address, .mode, .algorithm: FieldTags("CGS", "str")
        case .sessionRate, .requestRate, .connectionRate: FieldTags("MRP", "u32")
        case .checkStatus, .lastCheck, .lastAgent, .checkDescription: FieldTags("MOP", "str")
        case .checkCode: FieldTags("MOP", "u32")
        case .checkDuration: FieldTags("MDP", "u64")
        case .lastSession: FieldTags("MAP", "s32")
        case .cookie: FieldTags("CNS", "str")
        }
    }

    /// The fields that only ever grow.
    static let counters: [StatisticsField] = allCases.filter { $0.tags.letters == "MCP" }

    /// The fields that record a highest value.
    static let maxima: [StatisticsField] = allCases.filter { $0.tags.letters == "MMP" }
}
