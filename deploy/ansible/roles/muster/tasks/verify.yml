- name: Note that the node was changed
  ansible.builtin.file:
    path: '{{ muster_reboot_mark }}'
    state: touch
    mode: '0644'
  changed_when: false
  when: "[muster_deb, muster_rpm, muster_named, muster_file, muster_installed] | select('changed') | list | length > 0"

- name: Look for what is still wrong with the node
  ansible.builtin.command:
    argv: ['{{ muster_command }}', plan, --format, json]
  register: muster_verified
  changed_when: false
  failed_when: muster_verified.rc not in [0, 1] or muster_verified.stdout == ''

- name: Require that nothing is wrong with the node any more
  ansible.builtin.assert:
    quiet: true
    that: muster_wrong | length == 0
    fail_msg: "{{ muster_wrong | map(attribute='message') | join('; ') }}; see: muster plan"
  vars:
    muster_wrong: >-
      {{ (muster_verified.stdout | from_json).findings
      | selectattr('severity', 'in', ['error', 'warning'] if muster_strict | bool else ['error'])
      | rejectattr('code', 'in', muster_accepted) }}

- name: Require that the boot unit and its gate are enabled
  ansible.builtin.command: # noqa: command-instead-of-module
    argv: [systemctl, is-enabled, '{{ item }}']
  loop: [muster.service, muster-gate.service]
  changed_when: false

- name: Have the node come up by muster now
  ansible.builtin.include_tasks: reboot.yml
  when: muster_reboot | bool

# Also where nothing had to be done: with a node passed over that is down, the next one to be stopped may be the last.
- name: Require that the cluster works on this node before the next one is stopped
  ansible.builtin.command:
    argv: ['{{ muster_command }}', status, --format, json]
  register: muster_status_said
  changed_when: false
  delay: 5
  retries: '{{ (muster_ready_timeout | int) // 5 }}'
  until: >-
    not (muster_reboot | bool)
    or (not (muster_status_said.stdout | from_json).inProgress
    and muster_stack | rejectattr('active', 'equalto', 'active') | length == 0
    and muster_stack | selectattr('ready', 'defined') | rejectattr('ready') | length == 0)
  vars:
    muster_stack: "{{ (muster_status_said.stdout | from_json).daemons | selectattr('unit', 'match', '(corosync|pacemaker|pacemaker_remote)\\.service$') }}"

- name: Require that none of them is left alone
  ansible.builtin.assert:
    quiet: true
    that: muster_status.attention is none
    fail_msg: 'the node is not as it should be; see: muster status'
  vars:
    muster_status: '{{ muster_status_said.stdout | from_json }}'

- name: Require that this node could take over from the next one
  ansible.builtin.include_tasks: share.yml
  when: muster_reboot | bool
