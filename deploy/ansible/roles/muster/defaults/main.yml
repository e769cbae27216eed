# What each of them means: README.md and meta/argument_specs.yml. Given by `--extra-vars NAME=VALUE` all are text, hence `| bool` and `| int` in the tasks.
muster_state: present
muster_package: muster
muster_command: /usr/sbin/muster
muster_config: {}
muster_config_file: ''
muster_config_mode: '0644'
muster_strict: true
muster_check: true
muster_reboot: false
muster_ready_timeout: 1800
muster_share_timeout: 300
muster_may_stop: []
