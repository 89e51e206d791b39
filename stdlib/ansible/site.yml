---
# Written by hacc: change the topology, not this file. README.txt beside it says what this playbook does.
- name: Look at the hosts
  hosts: hacc
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Refuse --limit
      ansible.builtin.assert:
        that: ansible_limit is undefined
        fail_msg: A change concerns the whole cluster, and its order matters. Leave out --limit.
        quiet: true

    - name: Look for the folder of the host
      ansible.builtin.stat:
        path: "~/{{ inventory_hostname }}"
      register: hacc_folder

- name: Compare what the hosts run with the new files
  hosts: localhost
  gather_facts: false
  vars:
    hacc_new: "{{ (playbook_dir, hacc_out) | path_join }}"
    hacc_state: "{{ playbook_dir }}/deployed"
    hacc_force_installed: "{{ hacc_installed | default(false) | bool }}"
  tasks:
    - name: Look for what earlier runs have written down
      ansible.builtin.stat:
        path: "{{ item }}/manifest.json"
      loop:
        - "{{ hacc_state }}/installed"
        - "{{ hacc_state }}/begun"
        - "{{ hacc_new }}"
      register: hacc_found

    - name: Check that the files are built
      ansible.builtin.assert:
        that: hacc_found.results[2].stat.exists
        fail_msg: "{{ hacc_new }}/manifest.json is missing. Run `hacc build` first."
        quiet: true

    - name: Decide between a first installation and a change
      ansible.builtin.set_fact:
        hacc_first: "{{ not hacc_found.results[0].stat.exists and not hacc_force_installed }}"
        hacc_begun: "{{ hacc_found.results[1].stat.exists and not hacc_force_installed }}"
        hacc_steps: []
        hacc_outages: []
        hacc_destructive: []
        hacc_undecided: []
        hacc_old: {}
        hacc_hosts: "{{ groups['hacc'] }}"

    - name: Refuse to install over a cluster that this playbook does not know
      ansible.builtin.assert:
        that: not (hacc_first and not hacc_begun and hostvars[item].hacc_folder.stat.exists)
        fail_msg: >-
          {{ item }} has a folder ~/{{ item }}, but {{ hacc_state }}/installed is missing. Copy it from where this playbook ran last.
          If the hosts run exactly the files of {{ hacc_new }}, run the playbook once with -e hacc_installed=true.
        quiet: true
      loop: "{{ groups['hacc'] }}"

    - name: Find the steps of the change
      when: not hacc_first and not hacc_force_installed
      block:
        - name: Read the inventory of the last run
          ansible.builtin.include_vars:
            file: "{{ hacc_state }}/installed/inventory.yml"
            name: hacc_inventory

        - name: Know the hosts of the last run
          ansible.builtin.set_fact:
            hacc_old: "{{ hacc_inventory.all.children.hacc.hosts }}"

        - name: Refuse a host that gets another address
          ansible.builtin.assert:
            that: item not in hacc_old or hacc_old[item].hacc_address == hostvars[item].hacc_address
            fail_msg: >-
              {{ item }} gets another address, which only you can give to the machine. Follow the steps of `hacc diff` by hand, then run this
              playbook once with -e hacc_installed=true.
            quiet: true
          loop: "{{ groups['hacc'] }}"

        - name: Look for builds that the hosts got only in part
          ansible.builtin.shell:
            cmd: for state in begun interrupted/*; do [ ! -f "$state/manifest.json" ] || echo "$state"; done
            chdir: "{{ hacc_state }}"
          register: hacc_partial
          changed_when: false
          check_mode: false

        - name: Ask hacc for the steps
          ansible.builtin.command:
            argv:
              - "{{ hacc_program | default('hacc') }}"
              - diff
              - --format
              - json
              - "{{ hacc_state }}/{{ item }}"
              - "{{ hacc_new }}"
          loop: "{{ ['installed'] + hacc_partial.stdout_lines }}"
          register: hacc_compared
          changed_when: false
          failed_when: hacc_compared.rc not in [0, 1]
          check_mode: false

        - name: Take the steps of the change
          ansible.builtin.set_fact:
            hacc_steps: "{{ hacc_change.steps }}"
            hacc_outages: "{{ hacc_change.outages }}"
            hacc_destructive: "{{ hacc_change.destructive_steps | default([]) }}"
          vars:
            hacc_change: "{{ hacc_compared.results[0].stdout | from_json }}"

        # An upgrade that needs a release between the two, for example.
        - name: Refuse a change for which hacc has no steps
          ansible.builtin.assert:
            that: not (hacc_compared.results[0].stdout | from_json).refused
            fail_msg: "{{ ['hacc has no steps for this change.'] + hacc_outages }}"
            quiet: true

        # The last run did some of its steps, perhaps with other files. What it left to do still counts, unless it is no longer wanted.
        # The brokers can have definitions of each build since the last complete run.
        - name: Continue a change that did not get to its end
          ansible.builtin.set_fact:
            hacc_steps: >-
              {{ hacc_left if hacc_found.results[1].stat.checksum == hacc_found.results[2].stat.checksum
              else hacc_both | rejectattr('definitions', 'defined') | list + hacc_all | selectattr('definitions', 'defined') | list }}
          vars:
            hacc_both: >-
              {{ hacc_again + hacc_left | zip(hacc_ids[0]) | selectattr(1, 'in', hacc_ids[1]) | rejectattr(1, 'in', hacc_ids[2])
              | map('first') | list }}
            # Only these fields identify a step: left.json can be from a release that lacks the others.
            hacc_ids: >-
              {{ [hacc_left, hacc_steps, hacc_again] | map('map', 'dict2items')
              | map('map', 'selectattr', 'key', 'in', ['host', 'services', 'what', 'commands', 'healthy'])
              | map('map', 'list') | map('map', 'items2dict') | map('list') | list }}
            hacc_all: "{{ hacc_compared.results | map(attribute='stdout') | map('from_json') | map(attribute='steps') | flatten }}"
            hacc_left: "{{ lookup('ansible.builtin.file', hacc_state + '/begun/left.json') | from_json }}"
            hacc_again: "{{ (hacc_compared.results[1].stdout | from_json).steps }}"
          when: hacc_begun

        - name: Write down the steps that need consent
          ansible.builtin.shell:
            cmd: |
              set -e
              copy=undecided/$(cksum <"$STATE/manifest.json" | tr ' ' -)
              mkdir -p "$copy"
              cp -Rf "$STATE/." "$copy"
              printf '%s\n' $IDS >>"$copy/ids"
            chdir: "{{ hacc_state }}"
          environment:
            STATE: "{{ item.item }}"
            IDS: "{{ (item.stdout | from_json).destructive_steps | default([]) | map(attribute='id') | join(' ') }}"
          loop: "{{ hacc_compared.results }}"
          loop_control:
            label: "{{ item.item }}"
          changed_when: false
          when: (item.stdout | from_json).destructive_steps is defined

    - name: Leave out the steps on hosts that are lost
      ansible.builtin.set_fact:
        hacc_steps: "{{ hacc_steps | rejectattr('host', 'in', hacc_lost | split(',')) }}"
      when: hacc_lost is defined

    - name: Leave out the steps that you skip
      ansible.builtin.set_fact:
        hacc_steps: "{{ hacc_steps | rejectattr('what', 'match', hacc_skip) }}"
      when: hacc_skip | default('') | length > 0

    - name: Say what will be done
      ansible.builtin.debug:
        msg: "{{ hacc_first | ternary(['install all hosts at once'], hacc_what | default(['no step is needed'], true)) }}"
      vars:
        hacc_what: "{{ hacc_steps | map(attribute='host') | zip(hacc_steps | map(attribute='what')) | map('join', ': ') | list + hacc_outages }}"

    - name: Say what needs consent
      ansible.builtin.debug:
        msg: "Only with -e hacc_destroy={{ item.id }}: on {{ item.host }}: {{ item.what }}. It destroys {{ item.destroys }}."
      loop: "{{ hacc_destructive }}"
      loop_control:
        label: "{{ item.id }}"

    # Without files that hold secrets: `hacc diff` does not read them.
    - name: Write down what this run installs
      ansible.builtin.shell:
        cmd: |
          set -e
          mkdir -p "$STATE"
          cd "$STATE"
          rm -rf begun.part
          mkdir -p begun.part
          find "$NEW" -type f -perm -004 -exec sh -c '
            for file; do
              copy=begun.part/${file#"$NEW"/}
              mkdir -p "${copy%/*}"
              cp "$file" "$copy"
            done' sh {} +
          cp "$INVENTORY" begun.part/inventory.yml
          cat >begun.part/left.json
          if [ -f begun/manifest.json ] && ! cmp -s begun/manifest.json begun.part/manifest.json; then
            mkdir -p interrupted
            copy=interrupted/$(cksum <begun/manifest.json | tr ' ' -)
            [ -d "$copy" ] || mv begun "$copy"
          fi
          rm -rf begun
          mv begun.part begun
        stdin: "{{ hacc_steps | to_json }}"
      environment:
        STATE: "{{ hacc_state }}"
        NEW: "{{ hacc_new }}"
        INVENTORY: "{{ playbook_dir }}/inventory.yml"
      changed_when: false

    - name: Make a folder that only you can read
      ansible.builtin.tempfile:
        state: directory
        prefix: hacc-
      register: hacc_archives
      changed_when: false
      when: not ansible_check_mode

    - name: Pack the folder of each host
      ansible.builtin.shell:
        cmd: for host in $HOSTS; do tar -C "$NEW" -cf "$host.tar" "$host" || exit; done
        chdir: "{{ hacc_archives.path }}"
      environment:
        NEW: "{{ hacc_new }}"
        HOSTS: "{{ groups['hacc'] | join(' ') }}"
      changed_when: false
      when: not ansible_check_mode

- name: Copy the files
  hosts: hacc
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Bring each host its folder
      when: not ansible_check_mode
      block:
        # One archive is much faster than many files. Its checksum is nothing for a log either.
        - name: Copy an archive of the folder
          ansible.builtin.copy:
            src: "{{ hostvars.localhost.hacc_archives.path }}/{{ inventory_hostname }}.tar"
            dest: "~/.hacc-{{ inventory_hostname }}.tar"
            mode: "0600"
          changed_when: false
          no_log: true

        # Running programs see either the old or the new file.
        - name: Replace the files that differ
          ansible.builtin.shell:
            cmd: |
              set -e
              umask 022
              export OLD="$PWD/$HOST"
              new=$PWD/.hacc-$HOST.new
              rm -rf "$new"
              mkdir -m 0700 "$new"
              tar -C "$new" --no-same-owner -xpf ".hacc-$HOST.tar"
              rm ".hacc-$HOST.tar"
              cd "$new/$HOST"
              find . -type d -exec sh -c 'mkdir -p "$OLD" && cd "$OLD" && mkdir -p "$@"' sh {} +
              find . -type f -exec sh -c '
                for file; do
                  if ! cmp -s "$file" "$OLD/$file" || [ "$(stat -c %a "$file")" != "$(stat -c %a "$OLD/$file")" ]; then
                    mv -f "$file" "$OLD/$file"
                    echo "$file"
                  fi
                done' sh {} +
              rm -rf "$new"
            chdir: "~"
          environment:
            HOST: "{{ inventory_hostname }}"
          register: hacc_copied
          changed_when: hacc_copied.stdout | length > 0
      always:
        # All hosts have the same folder here, and two that remove it at once fail.
        - name: Remove the archives here
          ansible.builtin.file:
            path: "{{ hostvars.localhost.hacc_archives.path }}"
            state: absent
          delegate_to: localhost
          throttle: 1
          changed_when: false

- name: Install all hosts at once
  hosts: hacc
  gather_facts: false
  any_errors_fatal: true
  tasks:
    # Brokers wait for each other, so no host may wait for its turn.
    - name: Start the containers, or install the packages
      ansible.builtin.command:
        cmd: "{{ (hacc_kind == 'docker') | ternary('docker compose up -d --build', './install') }}"
        chdir: "~/{{ inventory_hostname }}"
      async: 3600
      poll: 0
      register: hacc_start
      changed_when: true
      when: hostvars.localhost.hacc_first | bool and not ansible_check_mode

    - name: Wait until everything is started
      ansible.builtin.async_status:
        jid: "{{ hacc_start.ansible_job_id }}"
      register: hacc_started
      until: hacc_started is finished
      retries: 720
      delay: 5
      when: hostvars.localhost.hacc_first | bool and not ansible_check_mode

- name: Change one host after the other
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Do the steps in their order
      ansible.builtin.include_tasks: tasks/step.yml
      loop: "{{ hacc_steps }}"
      loop_control:
        loop_var: hacc_step
        index_var: hacc_number
        label: "{{ hacc_step.host }}: {{ hacc_step.what }}"
      when: not ansible_check_mode

    - name: Start what is missing, and wait for health
      ansible.builtin.include_tasks: tasks/host.yml
      loop: "{{ hacc_hosts }}"
      loop_control:
        loop_var: hacc_host
      when: not ansible_check_mode

    - name: Write down that the hosts run the new files
      ansible.builtin.shell:
        cmd: rm -rf installed interrupted && mv begun installed && rm installed/left.json
        chdir: "{{ playbook_dir }}/deployed"
      changed_when: false
      when: not ansible_check_mode

    - name: Destroy data only with consent
      ansible.builtin.include_tasks: tasks/undecided.yml
      when: (playbook_dir + '/deployed/undecided') is directory
