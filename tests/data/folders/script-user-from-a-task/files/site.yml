- hosts: lb
  tasks:
    - ansible.builtin.user: { name: keepalived_script, system: true }
