- include_vars: "{{ item }}"
  with_first_found: ["{{ ansible_facts.os_family | default('Debian') }}.yml"]
- include_tasks: write.yml
  loop: [keepalived]
  loop_control: {loop_var: program}
