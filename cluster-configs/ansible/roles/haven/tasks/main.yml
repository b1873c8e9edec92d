- name: Install Haven
  ansible.builtin.import_tasks: install.yml

- name: Set up the cluster
  ansible.builtin.import_tasks: cluster.yml

- name: Follow haproxy.cfg
  ansible.builtin.import_tasks: sync.yml
  # With --check there may be no program or cluster yet.
  when: haven_sync_paths | length > 0 and not (ansible_check_mode and (outsiders or is_unprepared))
