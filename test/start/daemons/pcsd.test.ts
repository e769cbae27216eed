import { expect, test } from 'vitest';
import { createPcsdReadinessCheck } from '../../../src/start/daemons/pcsd.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';
import {
  createVirtualFiles,
  createVirtualNetwork,
  type LocalAnswer,
  type VirtualFiles,
} from '../../harnesses/simulation/host.ts';

const page = '/remote/check_auth';
const socket = '/run/pcsd.socket';

function node(put: (files: VirtualFiles) => void, target: string, answer: LocalAnswer) {
  const files = createVirtualFiles();
  for (const path of [socket, '/etc/default/pcsd', '/etc/sysconfig/pcsd']) files.remove(path);
  put(files);
  const network = createVirtualNetwork(createVirtualClock());
  network.setHttp(target, page, answer);
  return createPcsdReadinessCheck({ files, network }).check(new AbortController().signal);
}

const withSocket = (files: VirtualFiles) => files.put(socket, { type: 'socket' });
const nothing = () => undefined;

test.each<[string, (files: VirtualFiles) => void, string, LocalAnswer, string, string]>([
  ['200 on its socket', withSocket, socket, { status: 200 }, 'met', `answers on ${socket}`],
  ['401 on its port', nothing, '127.0.0.1:2224', { status: 401 }, 'met', 'answers on port 2224'],
  ['500', withSocket, socket, { status: 500 }, 'unmet', `pcsd answers on ${socket} with HTTP status 500`],
  [
    'refused on its port',
    nothing,
    '127.0.0.1:2224',
    { reason: 'connection refused' },
    'unmet',
    'pcsd does not answer on port 2224: connection refused',
  ],
  [
    'a socket that was left behind',
    withSocket,
    socket,
    { reason: 'connection refused' },
    'unmet',
    `pcsd does not answer on ${socket}: connection refused`,
  ],
  [
    'a plain file where the socket should be',
    files => files.put(socket),
    '127.0.0.1:2224',
    { status: 401 },
    'met',
    'answers on port 2224',
  ],
  [
    'a port of its own, Debian',
    files => files.put('/etc/default/pcsd', { text: '# port\nPCSD_PORT=12224\n' }),
    '127.0.0.1:12224',
    { status: 401 },
    'met',
    'answers on port 12224',
  ],
  [
    'a port of its own, Red Hat, quoted',
    files => files.put('/etc/sysconfig/pcsd', { text: 'PCSD_PORT="12224"\n' }),
    '127.0.0.1:12224',
    { status: 401 },
    'met',
    'answers on port 12224',
  ],
  [
    'a port that is only a comment',
    files => files.put('/etc/default/pcsd', { text: '#PCSD_PORT=12224\n' }),
    '127.0.0.1:2224',
    { status: 401 },
    'met',
    'answers on port 2224',
  ],
  [
    'an address of its own',
    files => files.put('/etc/sysconfig/pcsd', { text: "PCSD_BIND_ADDR='10.0.0.1,::1'\n" }),
    '10.0.0.1:2224',
    { status: 401 },
    'met',
    'answers on port 2224',
  ],
  [
    'all addresses of IPv6',
    files => files.put('/etc/default/pcsd', { text: "PCSD_BIND_ADDR='::'\nPCSD_PORT=3000\n" }),
    '::1:3000',
    { status: 401 },
    'met',
    'answers on port 3000',
  ],
  [
    'an empty address, which is all',
    files => files.put('/etc/default/pcsd', { text: 'PCSD_BIND_ADDR=\nDEBUG=1\n' }),
    '127.0.0.1:2224',
    { status: 401 },
    'met',
    'answers on port 2224',
  ],
  [
    'settings that may not be read',
    files => files.fail('/etc/default/pcsd', 'permission denied'),
    '127.0.0.1:2224',
    { status: 401 },
    'met',
    'answers on port 2224',
  ],
])('pcsd: %s', async (...[, put, target, answer, status, reason]) => {
  expect(await node(put, target, answer)).toEqual({ status, reason });
});
