# Makes the host in `joiner` a node of the cluster. cluster.yml includes this.
- name: Report that {{ joiner }} would join
  ansible.builtin.debug:
    msg: "{{ hostvars[joiner].haven_node }}"
  changed_when: true
  when: ansible_check_mode
  run_once: true

- name: Join {{ joiner }}
  when: not ansible_check_mode
  run_once: true
  delegate_to: "{{ (running + outsiders) | first }}"
  vars:
    node: "{{ hostvars[joiner].haven_node }}"
    node_name: "{{ node.split('=')[0] }}"
    role: "{{ hostvars[joiner].haven_role | default('member') }}"
  block:
    - name: List the nodes
      ansible.builtin.command: haven status --json
      register: before
      until: before.rc == 0 and (before.stdout | from_json).quorum.isQuorate
      retries: 60
      delay: 1
      changed_when: false

    # A node that has lost its disk is still a member, and needs only a new token.
    - name: Create a token
      ansible.builtin.command:
        argv: "{{ ['haven', 'cluster', 'token', node_name] if is_member
          else ['haven', 'node', 'add', node, '--role', role, '--token'] }}"
      vars:
        is_member: "{{ node_name in (before.stdout | from_json).nodes | map(attribute='name') }}"
      register: token
      failed_when: false
      no_log: true

    - name: Report why there is no token
      ansible.builtin.fail:
        msg: "{{ token.stderr }}"
      when: token.rc != 0

    - name: Join with the token
      ansible.builtin.command:
        cmd: haven cluster join --start
        stdin: "{{ token.stdout }}"
      delegate_to: "{{ joiner }}"
      register: join
      failed_when: false
      no_log: true

    - name: Report why the host did not join
      ansible.builtin.fail:
        msg: "{{ join.stderr }}"
      when: join.rc != 0

    - name: Wait until the node is online
      ansible.builtin.command: haven status --json
      register: after
      until: after.rc == 0 and node_name in (after.stdout | from_json).nodes | selectattr('state', 'eq', 'online')
        | map(attribute='name')
      retries: 60
      delay: 1
      changed_when: false
