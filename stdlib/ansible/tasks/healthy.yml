---
# Written by hacc. Waits until `hacc_service` is healthy, on whichever host it runs.
- name: "Find its host: {{ hacc_service }}"
  ansible.builtin.set_fact:
    hacc_at: "{{ (hacc_with | first).inventory_hostname }}"
    # The default is for waits outside of steps, and for steps that an earlier release left to do.
    hacc_retries: "{{ (hacc_step.waits[hacc_wait].limit_seconds | default(900) + 4) // 5 }}"
  vars:
    hacc_with: "{{ hacc_hosts | map('extract', hostvars) | selectattr('hacc_services', 'contains', hacc_service) }}"

- name: "Wait until the container is healthy: {{ hacc_service }}"
  ansible.builtin.command:
    argv:
      - docker
      - ps
      - --quiet
      - --filter
      - name=^{{ hacc_service }}$
      - --filter
      - health=healthy
      - --filter
      - health=none
  delegate_to: "{{ hacc_at }}"
  register: hacc_health
  until: hacc_health.stdout | length > 0
  retries: "{{ hacc_retries }}"
  delay: 5
  changed_when: false
  when: hostvars[hacc_at].hacc_kind == 'docker'

- name: "Wait until the program is healthy: {{ hacc_service }}"
  ansible.builtin.command:
    cmd: "./install --healthy {{ hostvars[hacc_at].hacc_services[hacc_service] }}"
    chdir: "~/{{ hacc_at }}"
  delegate_to: "{{ hacc_at }}"
  register: hacc_health
  until: hacc_health.rc == 0
  retries: "{{ hacc_retries }}"
  delay: 5
  changed_when: false
  when: hostvars[hacc_at].hacc_kind == 'packages'
