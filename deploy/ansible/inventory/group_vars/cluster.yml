# What all nodes of the cluster have in common.

# The .deb or .rpm, on the machine where Ansible runs; or the name of the package in the site's own repository.
muster_package: '{{ playbook_dir }}/muster_0.5.0_amd64.deb'
