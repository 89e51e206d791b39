---
# Written by hacc. One step of `hacc diff`. If it fails, the next run begins with it.
- name: Do the step
  ansible.builtin.import_tasks: commands.yml

- name: Write down what is left to do
  ansible.builtin.copy:
    content: "{{ hacc_steps[hacc_number + 1 :] | to_json }}\n"
    dest: "{{ playbook_dir }}/deployed/begun/left.json"
    mode: "0644"
  changed_when: false

- name: Stop for a step by hand
  ansible.builtin.fail:
    msg: "On {{ hacc_step.host }}: {{ hacc_step.what }}. hacc has no command for it. Do it, then run this playbook again: it continues with the next step."
  # Steps that an earlier release left to do have no `manual`.
  when: hacc_step.manual | default(hacc_step.commands | length == 0)
