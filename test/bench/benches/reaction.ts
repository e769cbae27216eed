import { measureAlternately, type Bench } from '../bench.ts';
import { medianOf, ratio, summarise } from '../figures.ts';
import { BusTap } from '../support/bus-tap.ts';
import { program } from '../support/programs.ts';
import { UserNode } from '../support/user-node.ts';

const config = `version: 1
implicit: false
prerequisites: { go: { unit: go.service } }
services: [{ unit: app.service, ready: { unit: app.service } }]
`;
const units = {
  'go.service': '[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/sleep 0.05\n',
  'app.service': '[Service]\nExecStart=/bin/sleep infinity\n',
  'ordered.service': '[Unit]\nRequires=go.service\nAfter=go.service\n[Service]\nExecStart=/bin/sleep infinity\n',
};
const loop = (pause: string) =>
  `until systemctl --user is-active --quiet go.service; do sleep ${pause}; done; systemctl --user start app.service`;
const requested = 'its service leaves inactive';
const sent = 'StartUnit is sent';

/** The times are systemd's own, but for the StartUnit: that is when it passes on the bus, one hop behind muster. */
export const reaction: Bench = {
  name: 'reaction',
  title: 'a prerequisite becomes active -> what waits for it is requested',
  async run(scale) {
    await using node = await UserNode.create(units);
    const { manager } = node;
    await using tap = await BusTap.open(manager.busAddress);
    const options = await node.file('reaction.yaml', config);
    const timesOf = async (unit: string) => {
      const [go, app] = await Promise.all([manager.unit('go.service'), manager.unit(unit)]);
      return { activeAt: go.activeEnter, figures: { [requested]: app.inactiveExit - go.activeEnter } };
    };
    const fromNothing = () => manager.systemctlChecked('stop', 'go.service', 'app.service', 'ordered.service');
    const startGo = () => manager.systemctlChecked('start', 'go.service');
    /** At any moment of its pause. */
    const byLoop = async (pause: string) => {
      await fromNothing();
      const script = node.bash(loop(pause));
      await new Promise(resolve => setTimeout(resolve, 100 + Math.random() * 1000 * Number(pause)));
      await startGo();
      await script.took();
      return (await timesOf('app.service')).figures;
    };
    const turns = await measureAlternately(scale.runs(50), {
      muster: async () => {
        await fromNothing();
        tap.reset();
        const run = node.start([...program.here, 'up', '-v', ...options], tap.address);
        await run.told('prerequisite-observed', '"status":"unmet"');
        await new Promise(resolve => setTimeout(resolve, 100));
        const [sentAt] = await Promise.all([tap.startUnit, startGo()]);
        await run.took();
        const { activeAt, figures } = await timesOf('app.service');
        return { [sent]: sentAt - activeAt, ...figures };
      },
      'systemd, After=': async () => {
        await fromNothing();
        await manager.systemctlChecked('start', 'ordered.service');
        return (await timesOf('ordered.service')).figures;
      },
      'systemctl start in sequence': async () => {
        await fromNothing();
        await node.bash('systemctl --user start go.service && systemctl --user start app.service').took();
        return (await timesOf('app.service')).figures;
      },
      'loop with sleep 0.1': () => byLoop('0.1'),
      'loop with sleep 1': () => byLoop('1'),
    });
    const start = turns.of('muster', sent);
    const systemds = turns.of('systemd, After=', requested);
    return {
      series: turns.all(),
      checks: [
        { what: 'StartUnit is sent, median', value: medianOf(start), unit: 'ms' },
        { what: 'StartUnit is sent, 99th percentile', value: summarise(start).p99, unit: 'ms' },
        {
          what: 'beside the loop with sleep 0.1',
          value: ratio(turns.of('muster', requested), turns.of('loop with sleep 0.1', requested)),
          unit: 'times',
          atMost: 1,
        },
        {
          what: "beside systemd's own ordering",
          value: ratio(turns.of('muster', requested), systemds),
          unit: 'times',
        },
      ],
    };
  },
};
