/// The columns of HAProxy's statistics that Haven can fill; the raw value is HAProxy's field position.
public enum StatisticsField: Int, CaseIterable, Sendable {
    /// `pxname`: the listener or pool.
    case proxyName = 0
    /// `svname`: `FRONTEND`, `BACKEND` or the server.
    case serviceName = 1
    /// `qcur`: requests that wait now.
    case queue = 2
    /// `qmax`: the longest queue.
    case maxQueue = 3
    /// `scur`: client connections of a frontend; streams of a backend or server.
    case currentSessions = 4
    /// `smax`: the highest `currentSessions`.
    case maxSessions = 5
    /// `slim`: `maxconn`, or a backend's `fullconn`.
    case sessionLimit = 6
    /// `stot`: the total of `currentSessions`.
    case sessions = 7
    /// `bin`: bytes of requests.
    case bytesIn = 8
    /// `bout`: bytes of responses.
    case bytesOut = 9
    /// `dreq`: requests that a rule denied.
    case deniedRequests = 10
    /// `dresp`: responses that a rule denied.
    case deniedResponses = 11
    /// `ereq`: invalid, incomplete or late requests.
    case requestErrors = 12
    /// `econ`: streams that reached no server.
    case connectionErrors = 13
    /// `eresp`: invalid, incomplete or late responses.
    case responseErrors = 14
    /// `wretr`: further attempts at the same server.
    case retries = 15
    /// `wredis`: further attempts at another server.
    case redispatches = 16
    /// `status`: the state as text, such as `UP 1/3`.
    case status = 17
    /// `weight`: the effective weight.
    case weight = 18
    /// `act`: usable active servers; 1 or 0 for a server.
    case active = 19
    /// `bck`: usable backup servers; 1 or 0 for a server.
    case backup = 20
    /// `chkfail`: checks that failed while the server was up.
    case checkFailures = 21
    /// `chkdown`: changes from up to down.
    case downTransitions = 22
    /// `lastchg`: seconds since the state changed.
    case lastChange = 23
    /// `downtime`: seconds spent down or in maintenance.
    case downtime = 24
    /// `qlimit`: `maxqueue`.
    case queueLimit = 25
    /// `pid`: always 1.
    case process = 26
    /// `iid`: the number of the listener or pool.
    case proxyID = 27
    /// `sid`: the server's position, from 1; otherwise 0.
    case serverID = 28
    /// `throttle`: the percentage of its weight during a slow start.
    case throttle = 29
    /// `lbtot`: picks by the balancing algorithm.
    case balanced = 30
    /// `tracked`: the tracked server.
    case tracked = 31
    /// `type`: the raw value of `StatisticsRow.Kind`.
    case type = 32
    /// `rate`: sessions in the last second.
    case sessionRate = 33
    /// `rate_lim`: the limit for `sessionRate`.
    case sessionRateLimit = 34
    /// `rate_max`: the highest `sessionRate`.
    case maxSessionRate = 35
    /// `check_status`: the result of the last check, such as `L7OK`.
    case checkStatus = 36
    /// `check_code`: its HTTP status.
    case checkCode = 37
    /// `check_duration`: its duration in milliseconds.
    case checkDuration = 38
    /// `hrsp_1xx`: responses with status 1xx.
    case responses1xx = 39
    /// `hrsp_2xx`: responses with status 2xx.
    case responses2xx = 40
    /// `hrsp_3xx`: responses with status 3xx.
    case responses3xx = 41
    /// `hrsp_4xx`: responses with status 4xx.
    case responses4xx = 42
    /// `hrsp_5xx`: responses with status 5xx.
    case responses5xx = 43
    /// `hrsp_other`: requests with another status or without a response.
    case responsesOther = 44
    /// `req_rate`: HTTP requests in the last second.
    case requestRate = 46
    /// `req_rate_max`: the highest `requestRate`.
    case maxRequestRate = 47
    /// `req_tot`: HTTP requests.
    case requests = 48
    /// `cli_abrt`: transfers that the client aborted.
    case clientAborts = 49
    /// `srv_abrt`: transfers that the server aborted.
    case serverAborts = 50
    /// `lastsess`: seconds since the last session; -1 for never.
    case lastSession = 55
    /// `last_chk`: the text of the last check.
    case lastCheck = 56
    /// `last_agt`: the last line of the agent check.
    case lastAgent = 57
    /// `qtime`: the recent average of the time in a queue, in milliseconds.
    case queueTime = 58
    /// `ctime`: the same for connecting.
    case connectTime = 59
    /// `rtime`: the same for the server's response.
    case responseTime = 60
    /// `ttime`: the same for the whole stream.
    case totalTime = 61
    /// `check_desc`: `checkStatus` in words.
    case checkDescription = 65
    /// `check_rise`: `rise`.
    case checkRise = 67
    /// `check_fall`: `fall`.
    case checkFall = 68
    /// `check_health`: from 0 to `rise + fall - 1`; the server is up from `rise` on.
    case checkHealth = 69
    /// `addr`: the server's address and port.
    case address = 73
    /// `cookie`: a backend's cookie name or a server's cookie value.
    case cookie = 74
    /// `mode`: `http` or `tcp`.
    case mode = 75
    /// `algo`: `balance`.
    case algorithm = 76
    /// `conn_rate`: connections accepted in the last second.
    case connectionRate = 77
    /// `conn_rate_max`: the highest `connectionRate`.
    case maxConnectionRate = 78
    /// `conn_tot`: connections accepted.
    case connections = 79
    /// `intercepted`: requests that a rule or a built-in service answered.
    case intercepted = 80
    /// `dcon`: connections that a `tcp-request connection` rule rejected.
    case deniedConnections = 81
    /// `dses`: connections that a `tcp-request session` rule rejected.
    case deniedSessions = 82
    /// `wrew`: rules that could not be applied.
    case failedRewrites = 83
    /// `connect`: attempts to open a server connection.
    case connectionAttempts = 84
    /// `reuse`: requests sent on an idle server connection.
    case connectionReuses = 85
    /// `srv_icur`: server connections that wait for reuse.
    case idleConnections = 88
    /// `qtime_max`: the longest time in a queue, in milliseconds.
    case maxQueueTime = 90
    /// `ctime_max`: the same for connecting.
    case maxConnectTime = 91
    /// `rtime_max`: the same for the server's response.
    case maxResponseTime = 92
    /// `ttime_max`: the same for the whole stream.
    case maxTotalTime = 93
    /// `eint`: streams that failed for lack of memory or descriptors.
    case internalErrors = 94
    /// `used_conn_cur`: server connections in use.
    case usedConnections = 97
    /// `uweight`: the weight without slow start.
    case userWeight = 99
    /// `ssl_sess`: TLS handshakes that began a new session.
    case fullHandshakes = 103
    /// `ssl_reused_sess`: TLS handshakes that resumed a session.
    case resumedHandshakes = 104
    /// `ssl_failed_handshake`: failed TLS handshakes.
    case failedHandshakes = 105
}
