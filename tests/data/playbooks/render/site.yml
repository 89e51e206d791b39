- hosts: lb
  gather_facts: false
  roles: [vip]
  tasks:
    - set_fact:
        servers: "{{ servers | default([]) + [{'name': item, 'address': hostvars[item].ansible_host}] }}"
      with_items: "{{ groups.web }}"
    - set_fact: leader={{ inventory_hostname }}
      run_once: true
    - group_by: key=priority_{{ priority }}
    - include_vars: "{{ item }}"
      with_first_found: [absent.yml, ports.yml]
    - include_role: {name: proxy}
      vars: {web_port: "{{ chosen_port }}"}
    - copy: {content: wrong, dest: "{{ root }}/etc/haproxy/haproxy.cfg"}
      when: preempt | bool
    - copy: {content: wrong, dest: "{{ root }}/etc/haproxy/haproxy.cfg"}
      tags: never

- hosts: priority_150
  gather_facts: false
  tasks:
    - template: {src: syntax.j2, dest: "{{ root }}/etc/syntax.txt"}
    - copy:
        dest: "{{ root }}/etc/inline.txt"
        content: |
          leader {{ hostvars.lb2.leader }}
          runs {{ runs }}
    - set_fact: {ansible_domain: "from {{ leader }}", cacheable: true}
    - meta: end_host
    - copy: {content: wrong, dest: "{{ root }}/etc/inline.txt"}
