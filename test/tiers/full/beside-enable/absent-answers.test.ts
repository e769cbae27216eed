/** A peer or a server that stays silent keeps no node down that could work without its answer. */
import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { corosyncConf } from '../../../harnesses/lab/cluster-files.ts';
import { endsReady, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { boot, debian11To13, defaultConfig, onDummies } from '../../lab/support/beside-enable/life.ts';
import { readReport } from '../../lab/support/site.ts';

const serverWithoutAaaa = `import { createSocket } from 'node:dgram';
import { answer, typeA } from './dns-answer.mts';
const zone = { 'nas.example.com': { [typeA]: [Buffer.from([10, 77, 0, 5])] } };
const socket = createSocket('udp4', (query, { port, address }) => {
  if (query.readUInt16BE(query.indexOf(0, 12) + 1) === typeA) socket.send(answer(query, zone), port, address);
});
socket.bind(53, '127.0.0.1');
`;

compareBesideEnable([
  {
    ...onDummies,
    title: 'a name server that drops queries for AAAA',
    config: `${defaultConfig}  nas: { resolve: nas.example.com, server: 127.0.0.1 }\n`,
    site: {
      'names.service':
        '[Service]\nExecStart=/opt/muster-src/bin/node /srv/names.mjs\n[Install]\nWantedBy=multi-user.target\n',
    },
    files: {
      '/srv/names.mjs': serverWithoutAaaa,
      '/srv/dns-answer.mts': readFileSync(new URL('../../../support/dns-answer.ts', import.meta.url), 'utf8'),
    },
    events: [{ title: 'meets the prerequisite', steps: [boot], wanted: 'up', checks: [endsReady] }],
  },
  {
    title: 'a node that waits for its peer',
    suites: debian11To13,
    lab: { daemons: 'dummy-pcsd' },
    config: `${defaultConfig}services: [{ unit: corosync, readyTimeout: 40s }, pacemaker]\nstack: { requireQuorum: true, onFailure: stop }\n`,
    events: [
      {
        title: 'stays up with onFailure: stop',
        steps: [node => node.write('/etc/corosync/corosync.conf', corosyncConf(2)), boot],
        wanted: 'up',
        checks: [
          startsOnce('corosync.service'),
          async muster => expect(JSON.stringify(await readReport(muster))).toContain('its peers need this node'),
        ],
      },
    ],
  },
]);
