# Required, as in ../../../inventory.yml: haven_cluster_name, haven_package, haven_cluster_file, and haven_node for each
# host. The play needs become and any_errors_fatal, and must not use serial.

# The inventory group of all nodes.
haven_group: haven

# The haproxy.cfg files and directories on each node that haven lb sync reads. Empty: no unit is set up.
haven_sync_paths: []
# Flags for haven lb sync, such as --accept-losses.
haven_sync_options: []
# Whether the unit takes the place of haproxy.service, for tools that reload that one.
haven_sync_as_haproxy: false
# Where the package has put the unit.
haven_sync_unit_file: /usr/lib/systemd/system/haven-sync.service
