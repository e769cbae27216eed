# A resource can only fail on this node once pacemaker has tried it here.
- name: Let pacemaker try this node
  ansible.builtin.include_tasks: idle.yml
  when: (muster_status_said.stdout | from_json).dc | default('', true) != ''
  vars:
    muster_idle_timeout: '{{ muster_share_timeout }}'
    muster_asked: '{{ inventory_hostname }}'

- name: Wait until this node has rejoined its peers and can do its share
  ansible.builtin.command:
    argv: ['{{ muster_command }}', status, --format, json]
  register: muster_after
  changed_when: false
  delay: 5
  retries: '{{ muster_share_retries }}'
  # The last attempt must not fail this task, which would print the whole JSON. The next task names the cause.
  until: muster_in_the_way == '' or muster_after.attempts >= muster_share_retries | int

- name: Require that before the next node is stopped
  ansible.builtin.assert:
    quiet: true
    that: muster_in_the_way == ''
    fail_msg: '{{ muster_in_the_way }} The rollout ends here; see on {{ inventory_hostname }}: muster status'
