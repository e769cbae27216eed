- name: Ask whether muster has run at this boot
  ansible.builtin.command: # noqa: command-instead-of-module
    argv: [systemctl, show, --property=InactiveExitTimestampMonotonic, --value, muster.service]
  register: muster_began
  changed_when: false

- name: Ask whether systemd had to start the cluster without muster
  ansible.builtin.command: # noqa: command-instead-of-module
    argv: [systemctl, show, --property=ActiveState, --value, muster-fallback.service]
  register: muster_fallback
  changed_when: false

- name: Ask whether the node was changed since its boot
  ansible.builtin.stat:
    path: '{{ muster_reboot_mark }}'
  register: muster_mark

- name: Reboot the node, and wait until it is ready
  when: muster_began.stdout == '0' or muster_fallback.stdout == 'failed' or muster_mark.stat.exists
  vars:
    muster_has_ended: "{{ muster_report.rc == 0 and (muster_report.stdout == '' or (muster_report.stdout | from_json).exitCode != 124) }}"
  block:
    - name: Ask whether the node would start its cluster after a reboot
      ansible.builtin.command:
        argv: ['{{ muster_command }}', plan, --format, json]
      register: muster_forecast
      changed_when: false
      failed_when: muster_forecast.rc not in [0, 1] or muster_forecast.stdout == ''

    # Versions before 0.3.0 give no answer.
    - name: Refuse to reboot a node that would not come back
      ansible.builtin.assert:
        quiet: true
        that: muster_next_boot.outcome | default('unknown') in ['starts', 'unknown']
        fail_msg: >-
          after a reboot {{ muster_next_boot.summary | default('') }}:
          {{ muster_next_boot.reasons | default([]) | map(attribute='message') | join('; ') }}.
          The node was neither stopped nor rebooted; see: muster plan
      vars:
        muster_next_boot: '{{ (muster_forecast.stdout | from_json).nextBoot | default({}, true) }}'

    - name: Note what was wrong before the reboot
      ansible.builtin.command:
        argv: ['{{ muster_command }}', status, --format, json]
      register: muster_before
      changed_when: false

    - name: Stop the cluster on this node, unless that would harm
      ansible.builtin.include_tasks: stop.yml

    - name: Reboot, or else start the cluster again
      block:
        - name: Reboot
          ansible.builtin.reboot:
            reboot_timeout: '{{ muster_ready_timeout | int }}'
          register: muster_rebooted
      rescue:
        - name: Start the cluster on a node that has refused the reboot
          ansible.builtin.command:
            argv: ['{{ muster_command }}', up]
          changed_when: true
          when: not muster_rebooted.rebooted | default(false)

        - name: End the rollout after a failed reboot
          ansible.builtin.fail:
            msg: '{{ muster_rebooted.msg }}'

    # The boot ends while muster still waits, and after a deadline (124) muster waits again. A muster that cannot run writes no report.
    - name: Wait until muster has brought the node up
      ansible.builtin.shell: # noqa: command-instead-of-module
        cmd: systemctl --quiet is-failed muster-fallback.service || {{ muster_command | quote }} report --boot 0 --format json
      register: muster_report
      changed_when: false
      delay: 5
      retries: '{{ (muster_ready_timeout | int) // 5 }}'
      failed_when: false
      until: muster_has_ended | bool or muster_report.attempts >= (muster_ready_timeout | int) // 5

    - name: Show what the node still waits for
      ansible.builtin.command:
        argv: ['{{ muster_command }}', status]
      changed_when: false
      failed_when: true
      when: not muster_has_ended | bool

    - name: Require that muster could run
      ansible.builtin.assert:
        quiet: true
        that: muster_report.stdout != ''
        fail_msg: 'muster could not run at this boot; see: journalctl -b -u muster -u muster-fallback'

    - name: Require that the node is ready
      ansible.builtin.assert:
        quiet: true
        that: (muster_report.stdout | from_json).exitCode == 0
        fail_msg: '{{ (muster_report.stdout | from_json).reason }}; see: muster report'
