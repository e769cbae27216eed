- name: Require one prerequisites file for this node
  ansible.builtin.assert:
    quiet: true
    that: (muster_config | length > 0) != (muster_config_file | length > 0)
    fail_msg: >-
      {{ inventory_hostname }} has {{ 'both' if muster_config else 'neither' }} of muster_config (the prerequisites file as data) and
      muster_config_file (a template): give one of them. Nothing was changed.

- name: Install the package
  ansible.builtin.include_tasks: package.yml

- name: Look for the command
  ansible.builtin.stat:
    path: '{{ muster_command }}'
    get_checksum: false
  register: muster_program

- name: Say how far check mode can look
  ansible.builtin.debug:
    msg: muster is not installed here yet, so that check mode cannot tell what it would say of the file
  when: ansible_check_mode and not muster_program.stat.exists

- name: Put muster in the place of the autostart
  when: muster_program.stat.exists or not ansible_check_mode
  block:
    - name: Look at the node with the new file
      ansible.builtin.include_tasks: candidate.yml

    - name: Write the prerequisites file
      ansible.builtin.template:
        src: "{{ muster_config_file | default('muster.yaml.j2', true) }}"
        dest: /etc/muster/muster.yaml
        owner: root
        group: root
        mode: '{{ muster_config_mode }}'
        # --explore ends with 0 for every file that is valid; a single rehearsal fails also where a valid one does not come up.
        validate: '{{ muster_command }} rehearse --explore 1 --quiet --config %s'
      diff: "{{ ansible_diff_mode and muster_config_mode == '0644' }}"
      register: muster_file

    - name: Have systemd start the cluster by muster at the next boot
      ansible.builtin.command:
        argv: "{{ [muster_command, 'install'] + (['--dry-run'] if ansible_check_mode else []) }}"
      check_mode: false
      register: muster_installed
      changed_when: "'nothing to do' not in muster_installed.stdout"

    - name: Say what muster install would do
      ansible.builtin.debug:
        var: muster_installed.stdout_lines
      when: ansible_check_mode and muster_installed is changed

    - name: Prove it
      ansible.builtin.include_tasks: verify.yml
      when: not ansible_check_mode
