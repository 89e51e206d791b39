---
# Written by hacc. Runs the commands of `hacc_step`, and waits for health.
- name: Reach a host that is no longer in the topology
  ansible.builtin.add_host:
    name: "{{ hacc_step.host }}"
    groups: hacc
    ansible_host: "{{ hacc_old[hacc_step.host].ansible_host }}"
    ansible_become: "{{ hacc_old[hacc_step.host].ansible_become | default(false) }}"
  changed_when: false
  when: hacc_step.host not in hacc_hosts

# A loop of Ansible would continue after a failure, and the first command is often a check.
- name: Run the commands of the step
  ansible.builtin.command:
    argv: "{{ ['sh', '-c', hacc_in_turn, 'sh'] + hacc_step.commands }}"
    chdir: "~/{{ hacc_step.host }}"
  vars:
    hacc_in_turn: for hacc_command; do sh -c "$hacc_command" || exit; done
  delegate_to: "{{ hacc_step.host }}"
  changed_when: true
  when: hacc_step.commands | length > 0

- name: Wait for health before the next step
  ansible.builtin.include_tasks: healthy.yml
  loop: "{{ hacc_step.healthy }}"
  loop_control:
    loop_var: hacc_service
    index_var: hacc_wait
