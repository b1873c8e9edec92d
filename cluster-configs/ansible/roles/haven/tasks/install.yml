# Installs the package, and writes passwords and certificates.
- name: Create the directory for the package
  ansible.builtin.file:
    path: "{{ cached_package | dirname }}"
    state: directory
    mode: "0755"

- name: Copy the package
  ansible.builtin.copy:
    src: "{{ haven_package }}"
    dest: "{{ cached_package }}"
    mode: "0644"
  register: package_copy

- name: Install the package
  ansible.builtin.apt:
    deb: "{{ cached_package }}"
  # With --check it was not copied.
  when: not (ansible_check_mode and package_copy.changed)
  register: package

- name: Create the directories for passwords and certificates
  ansible.builtin.file:
    path: "{{ item }}"
    state: directory
  loop: "{{ haven_files | default({}) | list | map('dirname') | unique }}"

- name: Write passwords and certificates
  ansible.builtin.copy:
    content: "{{ haven_files[item] }}"
    dest: "{{ item }}"
    mode: "0600"
  loop: "{{ haven_files | default({}) | list }}"
  no_log: true
  register: files
