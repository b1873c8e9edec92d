# Sets up the unit whose reload runs haven lb sync, and syncs the files if they exist. Needs a running cluster.
- name: Name the files for the unit
  ansible.builtin.copy:
    content: |
      HAVEN_SYNC_PATHS="{{ haven_sync_paths | join(' ') }}"
      HAVEN_SYNC_OPTIONS="{{ haven_sync_options | join(' ') }}"
    dest: /etc/default/haven-sync
    mode: "0644"

- name: Replace haproxy.service
  when: haven_sync_as_haproxy
  block:
    - name: Find out whether HAProxy runs
      ansible.builtin.command: systemctl show --property=Type,ActiveState haproxy.service
      register: haproxy_unit
      check_mode: false
      changed_when: false

    # systemd would lose track of the processes.
    - name: Check that HAProxy has stopped
      ansible.builtin.assert:
        that: haproxy_unit.stdout is search('Type=oneshot|ActiveState=(inactive|failed)')
        fail_msg: HAProxy still runs. Run haven takeover, and stop haproxy.service when its connections have ended.
        quiet: true

    # Not a link: systemctl refuses to enable a unit by an alias.
    - name: Install the unit as haproxy.service
      ansible.builtin.copy:
        src: "{{ haven_sync_unit_file }}"
        remote_src: true
        dest: /etc/systemd/system/haproxy.service
        mode: "0644"
      register: unit_copy

    - name: Reload systemd
      ansible.builtin.systemd:
        daemon_reload: true
      when: unit_copy.changed

- name: Find out whether the files have been deployed
  ansible.builtin.stat:
    path: "{{ haven_sync_paths | first }}"
    get_checksum: false
  register: first_file

- name: Check the files
  ansible.builtin.command:
    argv: "{{ ['haven', 'lb', 'sync', '--check'] + haven_sync_options + haven_sync_paths }}"
  when: first_file.stat.exists
  register: sync_check
  check_mode: false
  changed_when: false

- name: Show what the sync changes
  ansible.builtin.debug:
    msg: "{{ sync_check.stdout_lines }}"
  when: first_file.stat.exists and sync_check.stdout != 'nothing changes'

- name: Enable the unit, and sync
  ansible.builtin.systemd:
    name: "{{ sync_unit }}"
    enabled: true
    state: "{{ ('started' if sync_check.stdout == 'nothing changes' else 'reloaded') if first_file.stat.exists else omit }}"
  # With --check the copy of the unit may not exist.
  when: not (ansible_check_mode and unit_copy is changed)
