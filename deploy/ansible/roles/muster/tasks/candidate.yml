# All of this reads, check mode included: what is written is gone at the end. Nothing of a file that fails here reaches
# /etc/muster. `validate:` alone would only see whether the file is valid.
- name: Look at the node with the new file
  check_mode: false
  block:
    - name: Place the new file where nothing reads it
      ansible.builtin.template:
        src: "{{ muster_config_file | default('muster.yaml.j2', true) }}"
        dest: '{{ muster_candidate }}'
        owner: root
        group: root
        mode: '{{ muster_config_mode }}'
      diff: false
      changed_when: false

    - name: Read the new file, and look for what is wrong with this node
      ansible.builtin.command:
        argv: ['{{ muster_command }}', plan, --config, '{{ muster_candidate }}', --format, json]
      register: muster_planned
      changed_when: false
      failed_when: muster_planned.rc not in [0, 1] or muster_planned.stdout == ''

    - name: Refuse it where something is wrong that muster install does not put right
      ansible.builtin.assert:
        quiet: true
        that: muster_wrong | length == 0
        fail_msg: "{{ muster_wrong | map(attribute='message') | join('; ') }}. The file was not put in place; see: muster plan"
      vars:
        muster_wrong: >-
          {{ (muster_planned.stdout | from_json).findings
          | selectattr('severity', 'in', ['error', 'warning'] if muster_strict | bool else ['error'])
          | rejectattr('code', 'in', muster_mended + muster_accepted) }}

    - name: Require that all required prerequisites are met now
      ansible.builtin.command:
        argv: ['{{ muster_command }}', check, --config, '{{ muster_candidate }}']
      changed_when: false
      when: muster_check | bool

  always:
    - name: Remove it from there
      ansible.builtin.file:
        path: '{{ muster_candidate }}'
        state: absent
      changed_when: false
