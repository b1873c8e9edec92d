/// The sections for pools and for what rules read.
extension ClusterFilePage {
    static let routing = [
        ClusterFileSection(
            title: "Pools",
            text: """
                A pool is written like a listener, without `bind` and the other options for the client's side. Listeners
                and pools share one name space. Each item in a list of [rules](rules.md) is one haproxy.cfg line without
                its keyword; quote it if it begins with `%` or contains `: ` or ` #`.
                """,
            example: """
                pools:
                  - name: keystone
                    mode: http
                    http-request:
                      - del-header Forwarded
                    default-server: check inter 2s
                    servers:
                      - controller1 192.168.0.10:5000
                      - controller2 192.168.0.11:5000 no-check
                """,
            keys: ["name": "Required.", "servers": "As for a listener."]
        ),
        ClusterFileSection(
            title: "User lists",
            text: """
                The users that `http_auth` accepts. Each has one of the two kinds of password: `"@FILE"` reads the first
                line of a file, and `"****"` keeps the stored value.
                """,
            example: """
                userlists:
                  - name: admins
                    users:
                      - {name: alice, password: "@/root/alice.hash", groups: [operators]}
                      - {name: monitor, insecure-password: "****"}
                """,
            keys: [
                "name": "Required, for a list and for a user.",
                "users": "The users of a list.",
                "password": "A crypt(3) hash, or htpasswd's `$apr1$`.",
                "insecure-password": "The password itself.",
                "groups": "The user's groups, for `http_auth_group`.",
            ],
            forms: ["userlists: [{?}]", "userlists: [{users: [{?}]}]"]
        ),
        ClusterFileSection(
            title: "Files",
            text: """
                The pattern files, maps and pages that rules read. A file that a rule names and that is not listed here
                is read from the host that runs the command; if that fails, its stored content is kept.
                """,
            example: "files:\n  - path: /etc/haven/hosts.map\n    content: |\n      identity.example.org keystone",
            keys: ["path": "Required. The path as the rules have it.", "content": "Required. The text."],
            forms: ["files: [{?}]"]
        ),
    ]
}
