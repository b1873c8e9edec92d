# What the deployment tools do to the load balancers; `run` selects a step by its tag.
- hosts: all
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Set up the unit
      ansible.builtin.import_role:
        name: haven
        tasks_from: sync
      tags: role

    - name: Reload
      ansible.builtin.systemd:
        name: "{{ unit }}"
        state: reloaded
        enabled: true
        daemon_reload: true
      tags: reload

    - name: Set the state of a server
      community.general.haproxy:
        socket: "{{ socket }}"
        host: "{{ server }}"
        state: "{{ state }}"
        drain: "{{ state == 'disabled' }}"
        wait: true
        wait_interval: 1
        wait_retries: 60
      throttle: "{{ at_once }}"
      tags: server
