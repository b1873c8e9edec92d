internal import Lab

/// An API service that the cluster runs on every host, and the clients that use it in single steps.
///
/// The server ends at once on SIGTERM, so a stop without a drain loses the requests in flight.
enum APIService {
    /// What a client does.
    ///
    /// Each writes `ProbeRecord` lines whose session is the number of its request or connection.
    enum Client: String {
        /// POST requests at a steady rate, each on a new connection and never repeated.
        case post
        /// Open connections that exchange a line every 20 ms.
        case talk
        /// Open connections that wait for an answer that never comes.
        case wait
    }

    static let resource: String = "Api"
    static let httpPort: UInt16 = 8774
    static let tcpPort: UInt16 = 8775
    static let serverPort: UInt16 = 8773
    static let serverFile: String = "\(ServiceFiles.directory)/api.py"
    static let clientFile: String = "\(ServiceFiles.directory)/api-client.py"
    static let processFile: String = "/run/haven-api.pid"
    /// How long the server works on a POST request.
    static let workMilliseconds: Int = 100
    static let postsPerSecond: Int = 20
    /// A POST request fails after this many seconds.
    static let postTimeoutSeconds: Int = 10
    /// The connections of `talk` and of `wait`: one through the HTTP listener, one through the TCP listener.
    static let connections: Int = 2

    /// The command line of a client.
    ///
    /// `talk` and `wait` use no server on the host `avoided`.
    static func command(_ client: Client, avoiding avoided: String = "-") -> [String] {
        ["python3", "-I", "-S", clientFile, client.rawValue, avoided]
    }

    static func server(address: String) -> String {
        """
        import os, socket, threading, time
        with open("\(processFile)", "w") as file: file.write(str(os.getpid()))
        name = os.uname().nodename.encode()
        def serve(client):
            with client, client.makefile("rb") as stream:
                try:
                    while (request := stream.readline().split()):
                        while stream.readline().strip(): pass
                        if request[1] == b"/wait": return stream.read()
                        if request[0] == b"POST": time.sleep(\(workMilliseconds) / 1000)
                        body = name + b" " + request[1]
                        client.sendall(b"HTTP/1.1 200 OK\\r\\nContent-Length: %d\\r\\n\\r\\n%s" % (len(body), body))
                except OSError: pass
        listener = socket.create_server(("\(address)", \(serverPort)), backlog=256)
        while True: threading.Thread(target=serve, args=(listener.accept()[0],), daemon=True).start()

        """
    }

    static let client: String = """
        import http.client, itertools, os, sys, threading, time
        mode, avoided = sys.argv[1:]
        def now(): return time.clock_gettime_ns(time.CLOCK_BOOTTIME)
        def note(began, number, outcome): os.write(1, f"{began} {now()} {number} {outcome}\\n".encode())
        def connect(port, timeout): return http.client.HTTPConnection("\(Stage.address)", port, timeout=timeout)

        def ask(link, method, path):
            link.request(method, path)
            answer = link.getresponse()
            words = answer.read().decode().split()
            if answer.status != 200 or words[1:] != [path]: raise ValueError(f"status-{answer.status}")
            return words[0]

        def post(number):
            link = connect(\(httpPort), \(postTimeoutSeconds))
            began = now()
            try: note(began, number, "good " + ask(link, "POST", f"/{number}"))
            finally: link.close()

        def hold(number):
            while True:
                link = connect([\(httpPort), \(tcpPort)][number], None)
                if (host := ask(link, "GET", "/")) != avoided: break
                link.close()
            link.auto_open = False
            if mode == "wait":
                link.request("GET", "/wait")
                note(now(), number, "good " + host)
                raise ValueError("answered" if link.sock.recv(1) else "closed")
            while True:
                began = now()
                note(began, number, "good " + ask(link, "GET", "/"))
                time.sleep(0.02)

        def run(work, number):
            began = now()
            try: work(number)
            except ValueError as reason: note(began, number, "wrong " + str(reason).replace(" ", "-"))
            except (OSError, http.client.HTTPException) as reason: note(began, number, "none " + type(reason).__name__)

        def start(work, number): threading.Thread(target=run, args=(work, number)).start()
        if mode == "post":
            first = time.monotonic()
            for number in itertools.count():
                time.sleep(max(0, first + number / \(postsPerSecond) - time.monotonic()))
                start(post, number)
        for number in range(\(connections)): start(hold, number)
        threading.Event().wait()

        """
}

extension Stage {
    /// Runs the API service as a clone, behind an HTTP and a TCP listener.
    func setUpAPI() throws {
        guard let first = hosts.first else { return }
        tell("\n== an API service, cloned on every host")
        try write(APIService.clientFile, APIService.client, on: LabSpecification.client)
        for (host, address) in try addresses() {
            try write(APIService.serverFile, APIService.server(address: address), on: host)
        }
        let command: String = "command=/usr/bin/python3 -I -S \(APIService.serverFile)"
        try type(["haven", "resource", "create", APIService.resource, "process", command, "clone"], on: first)
        for (mode, port) in [("http", APIService.httpPort), ("tcp", APIService.tcpPort)] {
            try listener("api-\(mode)", port, ["mode=\(mode)"], on: first, serverPort: APIService.serverPort) { _ in
                ["check", "inter", "1s", "resource", APIService.resource]
            }
        }
    }
}
