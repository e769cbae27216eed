argument_specs:
  main:
    short_description: The start of a Linux HA cluster node, by muster
    description:
      - Brings the package and the prerequisites file onto the node and has systemd start the cluster by muster from the next boot on.
      - Starts, stops and restarts nothing, unless O(muster_reboot) is set.
    options:
      muster_state:
        type: str
        default: present
        choices: [present, absent]
        description: With V(absent), what started the cluster before muster is enabled again, and the package is removed.
      muster_package:
        type: str
        default: muster
        description: A .deb or .rpm file on the machine where Ansible runs, or the name of the package in a repository of the node.
      muster_command:
        type: path
        default: /usr/sbin/muster
        description: Where the package puts the command.
      muster_config:
        type: dict
        default: {}
        description: The prerequisites file as data. Either this or O(muster_config_file).
      muster_config_file:
        type: str
        default: ''
        description: A template of the prerequisites file, where Ansible finds templates. Either this or O(muster_config).
      muster_config_mode:
        type: str
        default: '0644'
        choices: ['0644', '0640', '0600']
        description:
          - The mode of the prerequisites file, in quotes.
          - If other users cannot read the file, muster keeps its text out of logs and reports, and the role shows no diff of it.
      muster_strict:
        type: bool
        default: true
        description: Whether a warning of muster plan stops the rollout too, not only an error.
      muster_check:
        type: bool
        default: true
        description: Whether all required prerequisites have to be met now. Not where they come only with a boot.
      muster_reboot:
        type: bool
        default: false
        description:
          - Whether a node that was changed, or that muster has not started in this boot, is rebooted.
          - muster down --strict stops the cluster on it first, and refuses if a resource would run nowhere.
      muster_ready_timeout:
        type: int
        default: 1800
        description: Seconds that a reboot may take, and after it the start of the cluster.
      muster_share_timeout:
        type: int
        default: 300
        description: Seconds that a rebooted node has to become able to take over, for example to catch up with a primary.
      muster_may_stop:
        type: list
        elements: str
        default: []
        description: The resources, groups and clones that may stop with their node.
