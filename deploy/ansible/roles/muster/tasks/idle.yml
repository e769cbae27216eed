- name: Wait until pacemaker has done its work
  ansible.builtin.shell:
    cmd: dc=$(crmadmin --dc_lookup) && crmadmin --status "${dc##* }"
  delegate_to: '{{ muster_asked }}'
  register: muster_controller
  changed_when: false
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  delay: 2
  retries: '{{ (muster_idle_timeout | int) // 2 + 1 }}'
  # A cluster that stays busy does not fail this task. `muster down --strict` on the next node refuses it.
  until: "'S_IDLE' in muster_controller.stdout or muster_controller.attempts > (muster_idle_timeout | int) // 2"
