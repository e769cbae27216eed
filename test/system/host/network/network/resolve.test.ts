import { createSocket } from 'node:dgram';
import { describe, expect, it, onTestFinished } from 'vitest';
import { hostNetwork } from '../../../../../src/system/host/network/network.ts';
import type { DnsQuery } from '../../../../../src/system/ports.ts';
import { typeA, typeAAAA, typeTXT } from '../../../../support/dns-answer.ts';
import { nameServer } from '../../support/name-server.ts';
import { duringTest } from '../../support/signals.ts';

const resolve = (query: Partial<DnsQuery> & Pick<DnsQuery, 'name'>, timeout = 5000) =>
  hostNetwork.resolve({ type: undefined, server: undefined, ...query }, timeout, duringTest());

const zone = {
  'nas.example.com': {
    [typeA]: [Buffer.from([10, 9, 0, 5]), Buffer.from([10, 9, 0, 6])],
    [typeAAAA]: [Buffer.from([0xfd, ...Array<number>(14).fill(0), 5])],
  },
  'four.example.com': { [typeA]: [Buffer.from([10, 9, 0, 5])] },
  'text.example.com': { [typeTXT]: [Buffer.from('\u0005hello')] },
};

describe('resolving by the system', () => {
  it('finds what /etc/hosts says', async () => {
    const answer = await resolve({ name: 'localhost' });
    expect('answers' in answer && answer.answers).toContain('127.0.0.1');
    expect(await resolve({ name: 'localhost', type: 'A' })).toEqual({ answers: ['127.0.0.1'] });
  });

  it('says that a name does not resolve', async () => {
    // Longer than a name may be: no name server is asked.
    expect(await resolve({ name: 'x'.repeat(64) })).toMatchObject({
      reason: expect.stringContaining('does not resolve') as string,
    });
  });
});

describe('resolving by a name server', () => {
  it('finds the addresses of both families, or of one', async () => {
    const server = await nameServer(zone);
    expect(await resolve({ name: 'nas.example.com', server })).toEqual({
      answers: ['10.9.0.5', '10.9.0.6', 'fd00::5'],
    });
    expect(await resolve({ name: 'nas.example.com', server, type: 'AAAA' })).toEqual({ answers: ['fd00::5'] });
    expect(await resolve({ name: 'four.example.com', server })).toEqual({ answers: ['10.9.0.5'] });
  });

  it('asks a server over IPv6, and for other records', async () => {
    const server = await nameServer(zone, '::1');
    const answer = await resolve({ name: 'text.example.com', server, type: 'TXT' });
    expect(answer).toEqual({ answers: ['["hello"]'] });
  });

  it('takes the IPv4 address from a server that drops queries for AAAA', async () => {
    const isForAaaa = (query: Buffer): boolean => query.readUInt16BE(query.indexOf(0, 12) + 1) === 28;
    const server = await nameServer(zone, '127.0.0.1', isForAaaa);
    expect(await resolve({ name: 'four.example.com', server }, 2000)).toEqual({ answers: ['10.9.0.5'] });
  });

  it('says what is wrong', async () => {
    const server = await nameServer(zone);
    expect(await resolve({ name: 'other.example.com', server })).toMatchObject({ reasonCode: 'unknown-name' });
    expect(await resolve({ name: 'text.example.com', server })).toEqual({ reason: 'name has no such record' });
    expect(await resolve({ name: 'nas.example.com', server: await silentServer() }, 100)).toMatchObject({
      reasonCode: 'name-server-silent',
    });
  });

  it('ends at once on abort', async () => {
    const abort = new AbortController();
    const query = { name: 'nas.example.com', type: undefined, server: await silentServer() };
    const asking = hostNetwork.resolve(query, 5000, abort.signal);
    abort.abort(new Error('stopped'));
    await expect(asking).rejects.toThrow('stopped');
  });
});

async function silentServer(): Promise<string> {
  const socket = createSocket('udp4');
  onTestFinished(() => void socket.close());
  await new Promise<void>(bound => socket.bind(0, '127.0.0.1', bound));
  return `127.0.0.1:${socket.address().port}`;
}
