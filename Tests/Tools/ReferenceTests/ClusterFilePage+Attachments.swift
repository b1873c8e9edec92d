extension ClusterFilePage {
    static let attachments = [
        ClusterFileSection(
            title: "Node checks",
            text: "The other keys are [node check options](node-check-options.md#node-checks).",
            example: """
                node-checks:
                  - name: apiserver
                    resources: [VirtualIP]
                    command: [/usr/local/bin/check-apiserver, --quiet]
                    fall: 3
                """,
            keys: ["name": "Required.", "resources": "Required: resources, groups or clones."]
        ),
        ClusterFileSection(
            title: "Notify scripts",
            text: "The other keys are [notify script options](node-check-options.md#notify-scripts).",
            example: """
                notify-scripts:
                  - name: VI_1
                    resources: [VirtualIP]
                    master: /usr/local/bin/claim-route
                """,
            keys: ["name": "Required.", "resources": "Required: resources or groups."]
        ),
    ]
}
