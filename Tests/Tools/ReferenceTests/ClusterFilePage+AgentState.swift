extension ClusterFilePage {
    static let agentState = ClusterFileSection(
        title: "Agent state",
        text: """
            `haven import` writes the attributes that resource agents had recorded in the CIB. They are initial values
            and not part of the configuration, so exports and backups omit them.

            - `apply` sets an attribute only when it creates the OCF resource that the attribute is named after. An
              attribute that names no resource is set only if the cluster has none of the file's OCF resources yet.
            - A value that an agent has set is never overwritten.
            - The transient attributes of a resource last only if its instance is adopted. They are dropped if it has
              to be started, as in Pacemaker after a cluster stop.
            """,
        example: """
            agent-state:
              cluster: {redis_REPL_INFO: controller2}
              transient:
                controller2: {master-redis: 1000}
            """,
        keys: [
            "cluster": "Cluster attributes.",
            "permanent": "By node, the attributes that outlast a reboot, such as `pgsql-data-status`.",
            "transient": "By node, the attributes of running instances, such as promotion scores.",
        ],
        forms: ["agent-state: {?}"]
    )
}
