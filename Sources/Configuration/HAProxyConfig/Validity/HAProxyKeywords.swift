/// Every keyword of HAProxy 3.2, and those of earlier versions that files still have.
public enum HAProxyKeywords {
    /// The `global` section.
    public static let global: KeywordTable = KeywordTable(
        carried: """
            ca-base=w. crt-base=w. hard-stop-after=t key-base=w. log=w log-send-hostname log-tag=w. maxconn=w.
            nbthread=p. presetenv=ww. resetenv setenv=ww. ssl-default-bind-ciphers=w. ssl-default-bind-ciphersuites=w.
            ssl-default-bind-curves=w. ssl-default-bind-options=w ssl-default-server-ciphers=w.
            ssl-default-server-ciphersuites=w. ssl-default-server-curves=w. ssl-default-server-options=w
            ssl-server-verify=(none|required). stats~socket=w tune.bufsize=w. tune.h2.max-concurrent-streams
            tune.http.maxhdr=w. unix-bind unsetenv=w maxconnrate=w. maxsessrate=w.
            """,
        harmless: """
            acme.scheduler=w anonkey=w busy-polling=. chroot=w. close-spread-time=t cluster-secret=w. cpu-map=w
            cpu-policy=w cpu-set=w daemon=. debug debug.counters=w description=w expose-deprecated-directives=.
            expose-experimental-directives external-check fd-hard-limit=w. force-cfg-parser-pause gid=w. grace=t
            group=w. h1-case-adjust=w h1-case-adjust-file=w h2-workaround-bogus-websocket-clients=.
            harden.reject-privileged-ports.quic=w httpclient.resolvers.disabled httpclient.resolvers.id
            httpclient.resolvers.prefer httpclient.retries httpclient.ssl.ca-file httpclient.ssl.verify
            httpclient.timeout.connect insecure-fork-wanted=. insecure-setuid-wanted=. limited-quic=. localpeer=w.
            lua-prepend-path=w master-worker max-spread-checks=t. maxcompcpuusage=w maxcomprate=w. maxpipes=w.
            maxzlibmem=w. module-path=w mworker-max-reloads nbproc=w no-memory-trimming=. no-quic=. node=w. noepoll=.
            noevports=. nogetaddrinfo=. nokqueue=. nopoll=. noreuseport=. nosplice=. numa-cpu-mapping
            ocsp-update.disable ocsp-update.httpproxy ocsp-update.maxdelay ocsp-update.mindelay pidfile=w. prealloc-fd=.
            profiling.memory=w profiling.tasks=w quiet=. server-state-base=w server-state-file=w set-dumpable=. setcap=w
            spread-checks=w ssl-dh-param-file=w ssl-load-extra-del-ext ssl-mode-async ssl-skip-self-issued-ca
            stats-file=w stats~bind-process=w stats~maxconn=w stats~timeout=t stress-level=w strict-limits=.
            thread-group=w thread-groups=w thread-hard-limit=w tune.applet.zero-copy-forwarding tune.buffers.limit
            tune.buffers.reserve tune.bufsize.small tune.chksize tune.comp.maxlevel tune.disable-fast-forward
            tune.disable-zero-copy-forwarding tune.epoll.mask-events tune.events.max-events-at-once tune.fail-alloc
            tune.fd.edge-triggered tune.glitches.kill.cpu-usage tune.h1.zero-copy-fwd-recv tune.h1.zero-copy-fwd-send
            tune.h2.be.glitches-threshold tune.h2.be.initial-window-size tune.h2.be.max-concurrent-streams
            tune.h2.be.max-frames-at-once tune.h2.be.rxbuf tune.h2.fe.glitches-threshold tune.h2.fe.initial-window-size
            tune.h2.fe.max-concurrent-streams tune.h2.fe.max-frames-at-once tune.h2.fe.max-rst-at-once
            tune.h2.fe.max-total-streams tune.h2.fe.rxbuf tune.h2.header-table-size tune.h2.initial-window-size
            tune.h2.log-errors tune.h2.max-frame-size tune.h2.zero-copy-fwd-send tune.http.cookielen tune.http.logurilen
            tune.idle-pool.shared tune.idletimer tune.listener.default-shards tune.listener.multi-queue
            tune.lua.bool-sample-conversion tune.lua.burst-timeout tune.lua.forced-yield tune.lua.log.loggers
            tune.lua.log.stderr tune.lua.maxmem tune.lua.service-timeout tune.lua.session-timeout tune.lua.task-timeout
            tune.max-checks-per-thread tune.max-rules-at-once tune.maxaccept tune.maxpollevents tune.maxrewrite
            tune.memory.hot-size tune.notsent-lowat.client tune.notsent-lowat.server tune.pattern.cache-size
            tune.peers.max-updates-at-once tune.pipesize tune.pool-high-fd-ratio tune.pool-low-fd-ratio
            tune.pt.zero-copy-forwarding tune.quic.cc-hystart tune.quic.cc.cubic.min-losses tune.quic.disable-tx-pacing
            tune.quic.disable-udp-gso tune.quic.frontend.conn-tx-buffers.limit
            tune.quic.frontend.default-max-window-size tune.quic.frontend.glitches-threshold
            tune.quic.frontend.max-data-size tune.quic.frontend.max-idle-timeout tune.quic.frontend.max-streams-bidi
            tune.quic.frontend.max-tx-mem tune.quic.frontend.stream-data-ratio tune.quic.max-frame-loss
            tune.quic.reorder-ratio tune.quic.retry-threshold tune.quic.socket-owner tune.quic.zero-copy-fwd-send
            tune.rcvbuf.backend tune.rcvbuf.client tune.rcvbuf.frontend tune.rcvbuf.server tune.recv_enough
            tune.renice.runtime tune.renice.startup tune.ring.queues tune.runqueue-depth tune.sched.low-latency
            tune.sndbuf.backend tune.sndbuf.client tune.sndbuf.frontend tune.sndbuf.server tune.ssl.cachesize
            tune.ssl.capture-buffer-size tune.ssl.capture-cipherlist-size tune.ssl.certificate-compression
            tune.ssl.default-dh-param tune.ssl.force-private-cache tune.ssl.hard-maxrecord tune.ssl.keylog
            tune.ssl.lifetime tune.ssl.maxrecord tune.ssl.ocsp-update.maxdelay tune.ssl.ocsp-update.mindelay
            tune.ssl.ssl-ctx-cache-size tune.stick-counters tune.takeover-other-tg-connections tune.vars.check-max-size
            tune.vars.global-max-size tune.vars.proc-max-size tune.vars.reqres-max-size tune.vars.sess-max-size
            tune.vars.txn-max-size tune.zlib.memlevel tune.zlib.windowsize uid=w. ulimit-n=w. user=w.
            warn-blocked-traffic-after=w zero-warning
            """,
        lost: """
            51degrees-allow-unmatched 51degrees-cache-size 51degrees-data-file 51degrees-difference 51degrees-drift
            51degrees-property-name-list 51degrees-property-separator 51degrees-use-performance-graph
            51degrees-use-predictive-graph default-path=w deviceatlas-json-file deviceatlas-log-level
            deviceatlas-properties-cookie deviceatlas-separator dns-accept-family=w h1-accept-payload-with-any-method=.
            h1-do-not-close-on-insecure-transfer-encoding=. harden.reject-privileged-ports.tcp=w http-err-codes=w
            http-fail-codes=w issuers-chain-path=w lua-load=w lua-load-per-thread=w
            maxsslconn=w. maxsslrate=w. module-load=w ocsp-update.mode pp2-never-send-local=. set-var=w set-var-fmt=w
            ssl-default-bind-client-sigalgs=w. ssl-default-bind-sigalgs=w. ssl-default-server-client-sigalgs=w.
            ssl-default-server-sigalgs=w. ssl-engine=w ssl-load-extra-files=w ssl-propquery=w ssl-provider=w
            ssl-provider-path=w ssl-security-level=w wurfl-cache-size wurfl-data-file wurfl-information-list
            wurfl-information-list-separator
            """
    )

    /// The sections `defaults`, `listen`, `frontend` and `backend`.
    public static let proxy: KeywordTable = KeywordTable(
        carried: """
            acl=ww balance bind=w capture~cookie=w(len)w capture~request=(header)w(len)w
            capture~response=(header)w(len)w clitcpka-cnt=w clitcpka-idle=t clitcpka-intvl=t compression=w cookie=w
            default-server default_backend=w. disabled=. enabled=. errorfile=pw errorfiles=w filter=w fullconn=w.
            hash-type=(map-based|consistent) http-after-response=w http-check~connect http-check~disable-on-404=.
            http-check~expect=ww http-check~send http-check~send-state=. http-error=w http-request=w http-response=w
            http-reuse=(never|safe|aggressive|always). ignore-persist=w log=w log-format=w. log-tag=w maxconn=w.
            mode=(tcp|http|health|log|spop|cli). monitor-uri=w. monitor~fail=w option~abortonclose=. option~allbackups=.
            option~clitcpka=. option~disable-h2-upgrade=. option~dontlog-normal=. option~dontlognull=. option~forwarded
            option~forwardfor option~http-buffer-request=. option~http-pretend-keepalive=.
            option~http-keep-alive=. option~http-server-close=. option~httpchk option~httpclose=.
            option~httplog option~httpslog option~ldap-check=. option~log-health-checks=. option~log-separate-errors=.
            option~mysql-check option~originalto option~persist=. option~pgsql-check option~prefer-last-server=.
            option~redis-check=. option~redispatch option~smtpchk option~srvtcpka=. option~ssl-hello-chk=.
            option~tcp-check=. option~tcpka=. option~tcplog rate-limit~sessions=w redirect=ww reqadd reqdel reqdeny
            reqidel reqideny reqirep reqrep retries=w. retry-on=w rspadd rspdel rspdeny rspidel rspideny rspirep rsprep
            server=ww server-template=www srvtcpka-cnt=w srvtcpka-idle=t srvtcpka-intvl=t ssl-f-use=w stats~auth=w
            stats~enable stats~hide-version stats~http-request=w stats~realm=w stats~refresh=t stats~scope=w
            stats~show-legends stats~uri=w stick-table=w stick~match=w stick~on=w stick~store-request=w
            stick~store-response=w tcp-check~connect tcp-check~expect=ww tcp-check~send=w tcp-check~send-binary=w
            tcp-request~connection=w tcp-request~content=w tcp-request~inspect-delay=t tcp-request~session=w
            timeout~check=t. timeout~client=t. timeout~client-fin=t. timeout~connect=t. timeout~http-keep-alive=t.
            timeout~http-request=t. timeout~queue=t. timeout~server=t. timeout~server-fin=t. timeout~tunnel=t.
            unique-id-format=w. unique-id-header=w use-server=w use_backend=w
            """,
        harmless: """
            backlog=w. bind-process declare~capture=w description=w error-log-format=w. grace guid=w
            http-check~comment=w id=w. load-server-state-from-file=w log-format-sd=w. log-steps max-keep-alive-queue=w
            max-session-srv-conns=w option~contstats=. option~h1-case-adjust-bogus-client=.
            option~h1-case-adjust-bogus-server=. option~http-ignore-probes=. option~http-no-delay=. option~http-use-htx
            option~idle-close-on-response=. option~logasap=. option~socket-stats=. option~splice-auto=.
            option~splice-request=. option~splice-response=. option~tcp-smart-accept=. option~tcp-smart-connect=.
            server-state-file-name stats~admin=w stats~show-desc stats~show-modules stats~show-node tcp-check~comment=w
            """,
        lost: """
            appsession dynamic-cookie-key=w email-alert~from email-alert~level=w email-alert~mailers
            email-alert~myhostname email-alert~to errorloc=pw errorloc302=pw errorloc303=pw external-check~command=w
            external-check~path=w. force-persist=w hash-balance-factor=w hash-preserve-affinity=w
            http-check~set-var=w http-check~set-var-fmt=w http-check~unset-var
            http-send-name-header=w monitor-net option~accept-invalid-http-request=.
            option~accept-invalid-http-response=. option~checkcache=. option~external-check=.
            option~http-drop-request-trailers=. option~http-drop-response-trailers=.
            option~http-restrict-req-hdr-names=w option~http-tunnel
            option~http-use-proxy-header=. option~http_proxy option~independent-streams=. option~nolinger=.
            option~spop-check=. option~transparent=. persist~rdp-cookie quic-initial=w reqallow reqiallow reqipass
            reqisetbe reqitarpit reqpass reqsetbe reqtarpit source=w tcp-check~send-binary-lf=w tcp-check~send-lf=w
            tcp-check~set-var=w tcp-check~set-var-fmt=w tcp-check~unset-var tcp-response~content=w
            tcp-response~inspect-delay=t timeout~client-hs=t. timeout~tarpit=t. transparent=. use-fcgi-app=w
            """
    )

    /// The options of `bind`.
    public static let bind: KeywordTable = KeywordTable(
        carried: """
            accept-proxy alpn=w ca-file=w ciphers=w ciphersuites=w crl-file=w crt=w crt-list=w curves=w default-crt=w
            ecdhe=w force-tlsv12 force-tlsv13 group=w interface=w mode=o no-alpn no-sslv3 no-strict-sni no-tls-tickets
            no-tlsv10 no-tlsv11 no-tlsv12 no-tlsv13 prefer-client-ciphers proto=w ssl
            ssl-max-ver=(SSLv3|TLSv1.0|TLSv1.1|TLSv1.2|TLSv1.3) ssl-min-ver=(SSLv3|TLSv1.0|TLSv1.1|TLSv1.2|TLSv1.3)
            strict-sni tls-tickets transparent user=w v4v6 v6only verify=(none|optional|required)
            """,
        harmless: """
            allow-0rtt backlog=w defer-accept expose-fd=(listeners) guid-prefix=w id=w label=w
            level=(user|operator|admin) name=w nice=w npn=w process=w quic-cc-algo=w quic-force-retry quic-socket=w
            severity-output=w shards=w tfo thread=w tls-ticket-keys=w
            """,
        lost: """
            accept-netscaler-cip=w ca-ignore-err=w ca-sign-file=w ca-sign-pass=w ca-verify-file=w client-sigalgs=w
            crt-ignore-err=w force-sslv3 force-tlsv10 force-tlsv11 generate-certificates gid=w idle-ping=w maxconn=w
            mss=w namespace=w nbconn=w no-ca-names sigalgs=w tcp-ut=t uid=w
            """
    )

    /// The options of `server`, `server-template` and `default-server`.
    public static let server: KeywordTable = KeywordTable(
        carried: """
            addr=w agent-check agent-inter=t agent-port=w alpn=w backup ca-file=w check check-alpn=w check-proto=w
            check-send-proxy check-sni=w check-ssl ciphers=w ciphersuites=w cookie=w crl-file=w crt=w curves=w disabled
            downinter=t enabled error-limit=p fall=p fastinter=t force-tlsv12 force-tlsv13
            init-state=(fully-up|up|down|fully-down|none) inter=t maxconn=w maxqueue=w minconn=w no-agent-check
            no-backup no-check no-check-send-proxy no-check-ssl no-send-proxy no-send-proxy-v2 no-send-proxy-v2-ssl
            no-send-proxy-v2-ssl-cn no-ssl no-ssl-reuse no-sslv3 no-tls-tickets no-tlsv10 no-tlsv11 no-tlsv12 no-tlsv13
            observe=(none|layer4|layer7) on-error=(fastinter|fail-check|sudden-death|mark-down)
            on-marked-down=(shutdown-sessions) on-marked-up=(shutdown-backup-sessions) port=w proto=w
            resolve-prefer=(ipv4|ipv6) resolvers=w rise=p send-proxy send-proxy-v2 slowstart=t sni=w ssl
            ssl-max-ver=(SSLv3|TLSv1.0|TLSv1.1|TLSv1.2|TLSv1.3) ssl-min-ver=(SSLv3|TLSv1.0|TLSv1.1|TLSv1.2|TLSv1.3)
            ssl-reuse stick tls-tickets track=w verify=(none|required) verifyhost=w weight=w
            """,
        harmless: """
            allow-0rtt check-pool-conn-name=w check-reuse-pool guid=w id=p init-addr=w log-bufsize=w log-proto=w
            no-check-reuse-pool no-tfo npn=w pool-conn-name=w pool-low-conn=w pool-max-conn=w
            pool-purge-delay=t resolve-net=w resolve-opts=w shard=w strict-maxconn tfo ws=w
            """,
        lost: """
            agent-addr=w agent-send=w check-via-socks4 client-sigalgs=w force-sslv3 force-tlsv10 force-tlsv11
            hash-key=w idle-ping=w interface=w max-reuse=w namespace=w non-stick proxy-v2-options=w redir=w send-proxy-v2-ssl
            send-proxy-v2-ssl-cn set-proxy-v2-tlv-fmt=w sigalgs=w socks4=w source=w tcp-ut=w usesrc=w
            """
    )

    /// The syntax of the other common sections.
    static let others: [SectionKind: KeywordTable] = [
        .userlist: KeywordTable(carried: "user=w group=w"), .httpErrors: KeywordTable(carried: "errorfile=pw"),
        .mailers: KeywordTable(carried: "mailer=ww timeout~mail=t"),
        .certificateStore: KeywordTable(carried: "crt-base=w. key-base=w. load=ww"),
        .resolvers: KeywordTable(
            carried: """
                nameserver=ww parse-resolv-conf hold=(nx|other|refused|timeout|valid|obsolete)t timeout=(retry|resolve)t
                resolve_retries=w accepted_payload_size=p resolution_pool_size
                """
        ),
        .peers: KeywordTable(
            carried: "peer=ww bind=w default-bind server=w default-server table=w log=w shards=w enabled disabled"
        ),
        .cache: KeywordTable(carried: "total-max-size max-object-size max-age process-vary max-secondary-entries"),
        .program: KeywordTable(carried: "command user group option no"),
        .ring: KeywordTable(carried: "backing-file description format maxlen server size timeout"),
        .logForward: KeywordTable(carried: "backlog bind dgram-bind log maxconn option timeout no"),
    ]
}
