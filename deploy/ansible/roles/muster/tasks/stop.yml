# Pacemaker's scheduler does not know that a unit is missing on another node, but the muster there does.
- name: Ask the other nodes what they could not take over
  ansible.builtin.command:
    argv: ['{{ muster_command }}', status, --format, json]
  delegate_to: '{{ item }}'
  loop: '{{ muster_nodes | reject("equalto", inventory_hostname) | list }}'
  register: muster_others
  changed_when: false
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false

- name: Require that one of them could take each resource
  ansible.builtin.assert:
    quiet: true
    that: muster_homeless == ''
    fail_msg: '{{ muster_homeless }} This node was neither stopped nor rebooted.'
  vars:
    muster_homeless: "{{ lookup('ansible.builtin.template', 'homeless.j2') | default('', true) | trim }}"

# A replica may need some time after its boot until it may be promoted, and a check may time out, so a refusal is not final at once.
- name: Stop the cluster on this node, if the others take over
  ansible.builtin.command:
    argv: "{{ [muster_command, 'down', '--strict', '--format=json'] + muster_stoppable | map('regex_replace', '^', '--may-stop=') | list }}"
  register: muster_stopped
  changed_when: muster_stopped.rc == 0
  delay: 5
  retries: '{{ muster_share_retries }}'
  until: "'would-harm' not in muster_stopped.stderr"

# Only a start shows whether a resource works on another node. Until the reboot, this node can take it back at once.
- name: Require that they have taken over
  when: muster_peers | length > 0
  vars:
    muster_asked: '{{ muster_peers[0].host | default(inventory_hostname) }}'
    muster_idle_timeout: '{{ muster_ready_timeout }}'
    muster_dropped: "{{ lookup('ansible.builtin.template', 'dropped.j2') | default('', true) | trim }}"
  block:
    - name: Let pacemaker move the resources
      ansible.builtin.include_tasks: idle.yml

    - name: Ask another node what runs nowhere now
      ansible.builtin.command:
        argv: ['{{ muster_command }}', status, --format, json]
      delegate_to: '{{ muster_asked }}'
      register: muster_taken
      changed_when: false
      # This node is stopped, so the play must reach the next task even if the other one is gone.
      failed_when: false
      ignore_unreachable: true
      any_errors_fatal: false
      # Some agents need a few monitor operations to choose the next primary, and a busy node may not finish its checks.
      delay: 5
      retries: 7
      until: >-
        muster_dropped == '' or muster_taken.attempts >= 7
        or ('resource-not-promoted' not in muster_taken.stdout and 'could not check' not in muster_dropped)

    - name: Start the cluster on this node again
      ansible.builtin.command:
        argv: ['{{ muster_command }}', up]
      changed_when: true
      when: muster_dropped != ''

    - name: End the rollout after a failed takeover
      ansible.builtin.assert:
        quiet: true
        that: muster_dropped == ''
        fail_msg: 'Without this node, {{ muster_dropped }} The node was started again, and not rebooted.'
