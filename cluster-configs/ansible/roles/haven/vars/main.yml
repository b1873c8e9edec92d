cached_package: /var/cache/haven/haven.deb
cluster_text: "{{ lookup('template' if haven_cluster_file.endswith('.j2') else 'file', haven_cluster_file) }}"
sync_unit: "{{ 'haproxy' if haven_sync_as_haproxy else 'haven-sync' }}"
