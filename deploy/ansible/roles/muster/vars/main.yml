# Of the package's own name; muster_package may be a file or `muster=1.2.3`.
muster_package_name: muster
# Where a package that comes as a file lies on the node: always under one name, so that old ones do not pile up.
muster_package_folder: /var/cache/muster
# The new file is looked at here before it replaces the old one. Below /run nothing is left of it after a boot.
muster_candidate: /run/muster-candidate.yaml
# Findings of `muster plan` that `muster install` puts right. Before it they stop nothing; after it they do.
muster_mended:
  - autostart
  - guard-missing
  - not-at-boot
  - stop-order
# `muster_check` decides about a prerequisite that is not met now, and a held node or a peer may be down on purpose. All still prevent a reboot.
muster_accepted:
  - unmet-now
  - would-be-held
  - would-lack-quorum
# These warnings mean that the node has not rejoined its peers or cannot take over, however old they are.
muster_not_rejoined:
  - peer-unseen
  - peer-silent
  - remote-unconnected
  - not-visible
muster_share_retries: '{{ (muster_share_timeout | int) // 5 + 1 }}'
muster_in_the_way: "{{ lookup('ansible.builtin.template', 'in-the-way.j2') | default('', true) | trim }}"
# `--extra-vars muster_may_stop=a,b` gives text.
muster_stoppable: "{{ muster_may_stop.split(',') | select | list if muster_may_stop is string else muster_may_stop }}"
muster_peers: "{{ lookup('ansible.builtin.template', 'peers.j2') | from_yaml }}"
# The group of site.yml also has the nodes that `--limit` leaves out.
muster_nodes: "{{ groups.cluster if 'cluster' in group_names else ansible_play_hosts_all }}"
# It exists from a change until the next boot, so that a repeated rollout reboots the node at which the last one stopped.
muster_reboot_mark: /run/muster-changed
