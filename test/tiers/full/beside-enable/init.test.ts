/** The file of `muster init` keeps no node down, whatever has changed or failed since. */
import { cibPath } from '../../../../src/cluster/pacemaker/cib.ts';
import { primitive } from '../../../advice/support/cib.ts';
import { quickCib } from '../../../harnesses/lab/cluster-files.ts';
import { placeCib } from '../../../harnesses/lab/lab.ts';
import { endsReady, laterByAtMost } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { boot, onDummies, waitFor, withMuster, type Step } from '../../lab/support/beside-enable/life.ts';
import { cluster } from '../../lab/support/site.ts';

const conf = '/etc/corosync/corosync.conf';
const program = '/opt/muster-src/bin/node /opt/muster-src/dist/muster.mjs';
const init = withMuster(`${program} init --force`);
const soon = [laterByAtMost(10)];

/** No boot of the lab gives a node this address, so it stands for a card that is dead. */
const addSecondAddress = 'ip address add 10.78.0.11/24 dev host0';

const mountOfOwnAddress: Step = async node => {
  const vip = primitive('vip', 'ocf:heartbeat:IPaddr2', { ip: '10.77.0.100', cidr_netmask: '24' });
  await node.systemctl('stop', ...cluster);
  await node.execChecked(['sh', '-ec', `rm ${cibPath}*`]);
  await placeCib(node, quickCib.replace('<resources/>', `<resources>${vip}</resources>`));
  await node.write('/etc/hosts', `${await node.read('/etc/hosts')}10.77.0.100 nfs-vip\n`);
  await node.write('/etc/fstab', 'nfs-vip:/export /sapmnt nfs _netdev,nofail 0 0\n');
};

compareBesideEnable([
  {
    title: 'the file of init',
    lab: { daemons: 'dummy-pcsd' },
    events: [
      {
        title: 'the ring address changes',
        steps: [
          addSecondAddress,
          `sed -i s/10.77.0.11/10.78.0.11/ ${conf}`,
          init,
          `sed -i s/10.78.0.11/10.77.0.11/ ${conf}`,
          boot,
        ],
        wanted: 'up',
        checks: soon,
      },
      {
        title: 'the card of the first ring is dead',
        steps: [
          addSecondAddress,
          `sed -i 's/ring0_addr: .*/ring0_addr: 10.78.0.11\\nring1_addr: 10.77.0.11/' ${conf}`,
          init,
          boot,
        ],
        wanted: 'up',
        checks: soon,
      },
      { title: 'the time server is away', steps: ['systemctl enable chrony', init, boot], wanted: 'up', checks: soon },
      {
        title: 'fstab mounts from an address of the cluster',
        steps: [mountOfOwnAddress, init, boot],
        wanted: 'up',
        checks: soon,
      },
    ],
  },
  {
    ...onDummies,
    title: 'a mount point behind a symbolic link',
    arrange: 'mkdir -p /srv/disk /srv/data; ln -s /srv/data /data; echo /srv/disk /data none bind,nofail >/etc/fstab',
    events: [
      {
        title: 'delays nothing',
        steps: [
          boot,
          waitFor('srv-data.mount'),
          init,
          withMuster('grep "mount: /srv/data" /etc/muster/muster.yaml'),
          boot,
        ],
        wanted: 'up',
        checks: [...soon, endsReady],
      },
    ],
  },
]);
