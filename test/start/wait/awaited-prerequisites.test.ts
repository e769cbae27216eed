import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { boot } from '../gate/support/boot.ts';

const app = 'app.service';
const checks = ['command: [/opt/check]', 'any: [{ command: [/opt/check] }, { path: /never }]'];

test.each(checks.flatMap(check => [20_000, 21_000, 22_000].map(takes => ({ check, takes }))))(
  'a later service keeps its Before= on pacemaker if the last job meets $check after $takes ms',
  async ({ check, takes }) => {
    const node = await boot({
      file: `version: 1\nprerequisites: { x: { ${check} } }\nservices: [corosync, pacemaker, { unit: app, requires: [x] }]`,
      gated: [app],
      enabled: [
        { name: 'prepare.service', type: 'oneshot', before: [corosync, app], starts: [{ takes }] },
        { name: app, before: [pacemaker], starts: [{ takes: 3000 }] },
      ],
    });
    const { commands } = node.world.host;
    commands.answer(['/opt/check'], { exitCode: 1 });
    node.at(takes - 5, () => commands.answer(['/opt/check'], { exitCode: 0 }));
    await node.run('up');
    expect(node.started().filter(unit => unit === app || unit === pacemaker)).toEqual([app, pacemaker]);
  },
);
