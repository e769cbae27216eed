import { Lab } from '../../harnesses/lab/lab.ts';
import { sh } from '../../tiers/lab/support/cluster/resource-site.ts';
import { awaitBootRun } from '../../tiers/lab/support/site.ts';
import { measureAlternately, type Bench } from '../bench.ts';
import { ratio } from '../figures.ts';
import { addStorage, cpuOfCheck, installMuster } from '../support/cluster-node.ts';

const cpu = 'cpu';
const config = 'version: 1\nservices: [corosync, pacemaker]\nprerequisites: [storage.service]\n';

/** Six agents and a unit. Two simple agents stand for a database and a web server. */
const createResources = `pcs cluster cib /root/new.xml
add() { pcs -f /root/new.xml resource create "$@"; }
add data ocf:heartbeat:Filesystem device=/media directory=/mnt fstype=none options=bind --group app
add link ocf:heartbeat:symlink link=/srv/current target=/mnt --group app
add vip ocf:heartbeat:IPaddr2 ip=10.77.0.100 cidr_netmask=24 --group app
add db ocf:heartbeat:Delay startdelay=0 stopdelay=0 mondelay=0 --group app
add web ocf:heartbeat:Dummy --group app
add shop systemd:shop --group app
add uplink ocf:pacemaker:ping host_list=10.77.0.12 clone
pcs cluster cib-push /root/new.xml --config
crm_resource --wait`;

export const coldCheck: Bench = {
  name: 'cold-check',
  title: 'CPU time of status --check on an ordinary cluster of two nodes, without and with its caches',
  async run(scale) {
    await using lab = await Lab.create({ nodes: 2, daemons: 'dummy-pcsd' });
    for (const member of lab.nodes) {
      await addStorage(member, 0);
      await installMuster(member, true, config);
      await member.write('/etc/systemd/system/shop.service', '[Service]\nExecStart=sleep infinity\n');
      // The Filesystem agent requires this program, which a container lacks.
      await member.write('/usr/sbin/modprobe', '#!/bin/sh\nexit 1\n', 0o755);
      await member.boot();
    }
    for (const member of lab.nodes) await awaitBootRun(member);
    const node = lab.node('n1');
    await sh(node, createResources);
    await sh(node, '/usr/local/sbin/muster status --check');

    const without = (caches: string) => async () => {
      await sh(node, `cd /run/muster; rm -f ${caches}`);
      return { [cpu]: await cpuOfCheck(node) };
    };
    const turns = await measureAlternately(scale.runs(10), {
      cold: without('checked.json needs answer-*'),
      hourly: without('checked.json needs'),
      warm: without(''),
    });
    const value = ratio(turns.of('cold', cpu), turns.of('warm', cpu));
    return {
      series: turns.all(),
      checks: [{ what: 'a cold check beside a warm one', value, unit: 'times', atMost: 6 }],
    };
  },
};
