---
# Written by hacc: change the topology, not this file. README.txt beside it says what this playbook does.
- name: Reach the hosts
  hosts: hacc:localhost
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Refuse --limit
      ansible.builtin.assert:
        that: ansible_limit is undefined
        fail_msg: A change concerns the whole cluster, and its order matters. Leave out --limit.
        quiet: true

    - name: Log in
      ansible.builtin.raw: "true"
      changed_when: false
      check_mode: false
      when: inventory_hostname not in ['localhost'] + hacc_lost | default('') | split(',') + hacc_fenced | default('') | split(',')

- name: Install or change the cluster
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Run hacc apply
      hacc_apply:
        program: "{{ hacc_program | default('hacc') }}"
        out: "{{ (playbook_dir, hacc_out) | path_join }}"
        abandon: "{{ hacc_abandon | default('') }}"
        revert: "{{ hacc_revert | default('') }}"
        forget: "{{ hacc_forget | default('') }}"
        destroy: "{{ hacc_destroy | default('') }}"
        keep: "{{ hacc_keep | default('') }}"
        lost: "{{ hacc_lost | default('') }}"
        fenced: "{{ hacc_fenced | default('') }}"
        skip: "{{ hacc_skip | default('') }}"
        timeout: "{{ hacc_timeout | default('') }}"
        irreversible: "{{ hacc_irreversible | default(false) | bool }}"
        close_ports: "{{ hacc_close_ports | default(false) | bool }}"
        installed: "{{ hacc_installed | default(false) | bool }}"
        take_over: "{{ hacc_take_over | default(false) | bool }}"
        force: "{{ hacc_force | default(false) | bool }}"
        unlock: "{{ hacc_unlock | default(false) | bool }}"
