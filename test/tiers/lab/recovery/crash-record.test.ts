import { expect, it } from 'vitest';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { addUnit, deploy } from '../support/site.ts';

const folder = '/var/lib/muster/guard';

it('the record of a crash outlasts a start that never reaches corosync, and ends with a stop in order', async () => {
  await using lab = await Lab.create({ daemons: 'dummy-pcsd' });
  const node = lab.node('n1');
  await deploy(node, { config: 'version: 1\nrejoin: { pause: 1s }\n' });
  await addUnit(node, 'first.service', '[Service]\nType=oneshot\nExecStart=test -e /srv/works\n');
  await node.write(
    '/etc/systemd/system/corosync.service.d/first.conf',
    '[Unit]\nRequires=first.service\nAfter=first.service\n',
  );
  await node.write(`${folder}/running`, 'crashed\n');

  await node.boot();
  await node.waitForUnit('muster.service', 'failed');
  // systemd stops the guard at once or at shutdown, depending on which of the two start jobs ends first.
  await node.systemctl('stop', 'muster-guard.service');
  expect(await node.journal('muster-guard.service')).toContain('Stopped');
  expect(await node.execChecked(['cat', `${folder}/running`])).toBe('crashed');

  await node.write('/srv/works', '');
  expect(await node.muster(['up'])).toMatchObject({ exitCode: 0 });
  expect(await node.muster(['down'])).toMatchObject({ exitCode: 0 });
  await node.waitForUnit('muster-guard.service', 'inactive');
  expect(await node.execChecked(['ls', folder])).toBe('clean\nrecord.json');
});
