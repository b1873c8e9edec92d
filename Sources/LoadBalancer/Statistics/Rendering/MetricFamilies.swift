/// A family of HAProxy's exporter that shows one field of each row.
struct RowMetric {
    /// What follows `haproxy_frontend_`, `haproxy_backend_` or `haproxy_server_`.
    let name: String
    let field: StatisticsField
    let kinds: [StatisticsRow.Kind]
    let help: String

    private init(_ name: String, _ field: StatisticsField, _ kinds: [StatisticsRow.Kind], _ help: String) {
        (self.name, self.field, self.kinds, self.help) = (name, field, kinds, help)
    }

    /// Whether the field is in milliseconds and the metric in seconds.
    var isInMilliseconds: Bool {
        switch field {
        case .checkDuration, .queueTime, .connectTime, .responseTime, .totalTime, .maxQueueTime, .maxConnectTime,
            .maxResponseTime, .maxTotalTime:
            true
        default: false
        }
    }

    private static let pooled: [StatisticsRow.Kind] = [.backend, .server]
    private static let every: [StatisticsRow.Kind] = [.frontend, .backend, .server]

    static let all: [RowMetric] = [
        RowMetric("current_queue", .queue, pooled, "Requests that wait for a connection slot."),
        RowMetric("max_queue", .maxQueue, pooled, "Highest number of waiting requests."),
        RowMetric("current_sessions", .currentSessions, every, "Sessions in progress."),
        RowMetric("max_sessions", .maxSessions, every, "Highest number of concurrent sessions."),
        RowMetric("limit_sessions", .sessionLimit, every, "Configured maxconn, or fullconn for a backend."),
        RowMetric("sessions_total", .sessions, every, "Sessions handled."),
        RowMetric("bytes_in_total", .bytesIn, every, "Request bytes of finished sessions."),
        RowMetric("bytes_out_total", .bytesOut, every, "Response bytes of finished sessions."),
        RowMetric("requests_denied_total", .deniedRequests, [.frontend, .backend], "Requests denied by a rule."),
        RowMetric("responses_denied_total", .deniedResponses, every, "Responses denied by a rule."),
        RowMetric("request_errors_total", .requestErrors, [.frontend], "Invalid, incomplete or late requests."),
        RowMetric(
            "connection_errors_total",
            .connectionErrors,
            pooled,
            "Sessions that could not be connected to a server."
        ),
        RowMetric("response_errors_total", .responseErrors, pooled, "Invalid, incomplete or late responses."),
        RowMetric("retry_warnings_total", .retries, pooled, "Retries at the same server."),
        RowMetric("redispatch_warnings_total", .redispatches, pooled, "Retries at another server."),
        RowMetric("weight", .weight, pooled, "Effective weight."),
        RowMetric("active_servers", .active, [.backend], "Active servers that take new clients."),
        RowMetric("backup_servers", .backup, [.backend], "Backup servers that can take new clients."),
        RowMetric("check_failures_total", .checkFailures, [.server], "Checks that failed while the server was up."),
        RowMetric("check_up_down_total", .downTransitions, pooled, "Changes from up to down."),
        RowMetric("check_last_change_seconds", .lastChange, pooled, "Time since the last change of state."),
        RowMetric("downtime_seconds_total", .downtime, pooled, "Time spent down or in maintenance."),
        RowMetric("queue_limit", .queueLimit, [.server], "Configured maxqueue."),
        RowMetric("current_throttle", .throttle, [.server], "Percentage of the weight in use during a slow start."),
        RowMetric("loadbalanced_total", .balanced, pooled, "Picks by the balancing algorithm."),
        RowMetric("max_session_rate", .maxSessionRate, every, "Highest number of sessions in one second."),
        RowMetric("check_code", .checkCode, [.server], "HTTP status of the last check."),
        RowMetric("check_duration_seconds", .checkDuration, [.server], "Duration of the last check."),
        RowMetric(
            "http_requests_rate_max",
            .maxRequestRate,
            [.frontend],
            "Highest number of HTTP requests in one second."
        ),
        RowMetric("http_requests_total", .requests, [.frontend, .backend], "HTTP requests received."),
        RowMetric("client_aborts_total", .clientAborts, pooled, "Transfers aborted by the client."),
        RowMetric("server_aborts_total", .serverAborts, pooled, "Transfers aborted by the server."),
        RowMetric("last_session_seconds", .lastSession, pooled, "Time since the last session, or -1."),
        RowMetric("queue_time_average_seconds", .queueTime, pooled, "Recent average of the time in a queue."),
        RowMetric("connect_time_average_seconds", .connectTime, pooled, "Recent average of the time to connect."),
        RowMetric("response_time_average_seconds", .responseTime, pooled, "Recent average of the time to respond."),
        RowMetric("total_time_average_seconds", .totalTime, pooled, "Recent average of the duration of a session."),
        RowMetric(
            "connections_rate_max",
            .maxConnectionRate,
            [.frontend],
            "Highest number of connections in one second."
        ),
        RowMetric("connections_total", .connections, [.frontend], "Connections accepted."),
        RowMetric(
            "intercepted_requests_total",
            .intercepted,
            [.frontend],
            "Requests answered by a rule or a built-in service."
        ),
        RowMetric(
            "denied_connections_total",
            .deniedConnections,
            [.frontend],
            "Connections rejected by a tcp-request connection rule."
        ),
        RowMetric(
            "denied_sessions_total",
            .deniedSessions,
            [.frontend],
            "Connections rejected by a tcp-request session rule."
        ),
        RowMetric("failed_header_rewriting_total", .failedRewrites, every, "Rules that could not be applied."),
        RowMetric("connection_attempts_total", .connectionAttempts, pooled, "Attempts to open a server connection."),
        RowMetric("connection_reuses_total", .connectionReuses, pooled, "Requests sent on an idle connection."),
        RowMetric("idle_connections_current", .idleConnections, [.server], "Connections that wait for reuse."),
        RowMetric("max_queue_time_seconds", .maxQueueTime, pooled, "Longest time in a queue."),
        RowMetric("max_connect_time_seconds", .maxConnectTime, pooled, "Longest time to connect."),
        RowMetric("max_response_time_seconds", .maxResponseTime, pooled, "Longest time to respond."),
        RowMetric("max_total_time_seconds", .maxTotalTime, pooled, "Longest session."),
        RowMetric(
            "internal_errors_total",
            .internalErrors,
            every,
            "Sessions that failed for lack of memory or descriptors."
        ),
        RowMetric("used_connections_current", .usedConnections, [.server], "Connections in use."),
        RowMetric("uweight", .userWeight, pooled, "Weight without slow start."),
    ]
}

/// A `haproxy_process_` family.
struct ProcessMetric {
    let name: String
    let field: ProcessStatistics.Field
    let help: String

    private init(_ name: String, _ field: ProcessStatistics.Field, _ help: String) {
        (self.name, self.field, self.help) = (name, field, help)
    }

    static let all: [ProcessMetric] = [
        ProcessMetric("nbthread", .threads, "Event-loop threads."),
        ProcessMetric("uptime_seconds", .uptimeSeconds, "Time since the proxy process started."),
        ProcessMetric("max_fds", .descriptorLimit, "Limit of open files."),
        ProcessMetric("max_sockets", .descriptorLimit, "Limit of open sockets."),
        ProcessMetric("max_connections", .connectionLimit, "Most client connections that the limits allow."),
        ProcessMetric("hard_max_connections", .connectionLimit, "The same as max_connections."),
        ProcessMetric("current_connections", .currentConnections, "Open client connections."),
        ProcessMetric("connections_total", .connections, "Client connections accepted."),
        ProcessMetric("requests_total", .requests, "HTTP requests and TCP sessions."),
        ProcessMetric("max_pipes", .pipeLimit, "Most pipes that the file limit allows."),
        ProcessMetric("pipes_used_total", .usedPipes, "Pipes in use for splicing."),
        ProcessMetric("pipes_free_total", .freePipes, "Pipes kept for reuse."),
        ProcessMetric("current_connection_rate", .connectionRate, "Connections in the last second."),
        ProcessMetric("max_connection_rate", .maxConnectionRate, "Most connections in one second."),
        ProcessMetric("current_session_rate", .connectionRate, "Sessions in the last second."),
        ProcessMetric("max_session_rate", .maxConnectionRate, "Most sessions in one second."),
        ProcessMetric("current_ssl_connections", .currentTLSConnections, "Open TLS connections, on both sides."),
        ProcessMetric("ssl_connections_total", .tlsConnections, "TLS connections opened, on both sides."),
        ProcessMetric("current_ssl_rate", .tlsRate, "Client TLS handshakes in the last second."),
        ProcessMetric("max_ssl_rate", .maxTLSRate, "Most client TLS handshakes in one second."),
        ProcessMetric("current_frontend_ssl_key_rate", .clientKeyRate, "Full client handshakes in the last second."),
        ProcessMetric("max_frontend_ssl_key_rate", .maxClientKeyRate, "Most full client handshakes in one second."),
        ProcessMetric("frontend_ssl_reuse", .tlsReusePercent, "Percentage of client handshakes without a new key."),
        ProcessMetric("current_backend_ssl_key_rate", .serverKeyRate, "Full server handshakes in the last second."),
        ProcessMetric("max_backend_ssl_key_rate", .maxServerKeyRate, "Most full server handshakes in one second."),
        ProcessMetric("idle_time_percent", .idlePercent, "Percentage of the last second that the loops were idle."),
        ProcessMetric("current_tasks", .tasks, "Connections and health checks being handled."),
        ProcessMetric("current_run_queue", .runQueue, "Connections that wait for their turn."),
        ProcessMetric("stopping", .stopping, "1 if another process has taken over."),
        ProcessMetric("listeners", .listeningSockets, "Addresses listened on."),
        ProcessMetric("dropped_logs_total", .droppedLogs, "Access log lines dropped."),
        ProcessMetric("bytes_out_total", .bytesOut, "Bytes sent to clients."),
        ProcessMetric("start_time_seconds", .startTimeSeconds, "Start of the proxy process, since 1970."),
    ]
}
