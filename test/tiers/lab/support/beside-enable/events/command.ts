/** What an administrator does to a node. */
import { boot, bootWithoutSan, sanReturns, start, type Life } from '../life.ts';

const auth = 'echo hacluster:secret | chpasswd; pcs host auth n1 -u hacluster -p secret';

export const commandLives: readonly Life[] = [
  {
    title: 'autostart',
    // crmsh reaches every node by ssh, also its own. What a preset would enable beside the cluster waits for what a lab has not.
    arrange: `
      mkdir -p /root/.ssh
      ssh-keygen -q -N "" -f /root/.ssh/id_ed25519 -t ed25519
      cp /root/.ssh/id_ed25519.pub /root/.ssh/authorized_keys
      systemctl mask chrony-wait systemd-networkd systemd-networkd-wait-online corosync-qdevice corosync-qnetd pacemaker_remote`,
    events: [
      { title: 'systemctl preset-all, and a boot', steps: ['systemctl preset-all', boot], wanted: 'up' },
      { title: 'pcs cluster disable, and a boot', steps: ['pcs cluster disable', boot], wanted: 'down', quick: true },
      { title: 'pcs cluster enable, and a boot', steps: ['pcs cluster enable', boot], wanted: 'up', quick: true },
      // pcs has enabled corosync on this node. crmsh leaves it so, and it then votes alone.
      {
        title: 'crm cluster disable, and a boot',
        steps: ['crm cluster disable', boot],
        wanted: 'down',
        plain: 'alone',
      },
      { title: 'crm cluster enable, and a boot', steps: ['crm cluster enable', boot], wanted: 'up' },
      { title: 'muster uninstall, and a boot', steps: ['! command -v muster || muster uninstall', boot], wanted: 'up' },
    ],
  },
  {
    title: 'targets and masks',
    events: [
      { title: 'a first start', steps: [start], wanted: 'up' },
      { title: 'isolate multi-user.target', steps: ['systemctl isolate multi-user.target'], wanted: 'up' },
      { title: 'isolate rescue.target', steps: ['systemctl isolate rescue.target'], wanted: 'down' },
      { title: 'isolate multi-user.target again', steps: ['systemctl isolate multi-user.target'], wanted: 'up' },
      { title: 'mask, and a boot', steps: ['systemctl mask corosync pacemaker', boot], wanted: 'down' },
      { title: 'unmask', steps: ['systemctl unmask corosync pacemaker'], wanted: 'down' },
      { title: 'a boot after that', steps: [boot], wanted: 'up' },
      {
        title: 'pcs quorum device add, and a boot',
        steps: [
          auth,
          'systemctl enable --now corosync-qnetd',
          'pcs quorum device add model net host=n1 algorithm=lms',
          boot,
        ],
        wanted: 'up',
      },
      { title: 'pcs cluster destroy, and a boot', steps: ['pcs cluster destroy --force', boot], wanted: 'down' },
    ],
  },
  {
    title: 'commands while muster waits',
    events: [
      {
        title: 'pcs host auth, and then the SAN',
        steps: [...bootWithoutSan, async node => await node.waitForUnit('pcsd.service'), auth, sanReturns],
        wanted: 'up',
      },
      {
        title: 'pcs cluster stop, and then the SAN',
        steps: [...bootWithoutSan, 'pcs cluster stop --force', sanReturns],
        wanted: 'down',
      },
      {
        title: 'pcs cluster disable, and then the SAN',
        steps: [...bootWithoutSan, 'pcs cluster disable', sanReturns],
        wanted: 'down',
        plain: 'up',
      },
    ],
  },
];
