# Installs Haven on the hosts of the group haven, makes them a cluster, and applies a cluster file.
#
#   ansible-playbook -i inventory.yml haven.yml --check    shows what would change
#   ansible-playbook -i inventory.yml haven.yml
#
# inventory.yml and roles/haven/defaults/main.yml describe the variables. The role never removes a node, and never
# restarts an agent or starts one that was stopped. The nodes need no ssh access to each other.
- name: Install and configure Haven
  hosts: haven
  become: true
  gather_facts: false
  # A cluster must not be set up because its members were unreachable.
  any_errors_fatal: true
  roles:
    - haven
