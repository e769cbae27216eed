import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer as createHttp } from 'node:http';
import { createServer as createHttps, type ServerOptions } from 'node:https';
import { createServer, type AddressInfo, type ListenOptions, type Server } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { hostNetwork, toNetworkFailure } from '../../../../../src/system/host/network/network.ts';
import { fullPort } from '../../support/full-backlog.ts';
import { namedByAddress, selfSigned } from '../../support/self-signed.ts';
import { duringTest } from '../../support/signals.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const limit = 5000;

async function listen(server: Server, options: ListenOptions = { port: 0, host: '127.0.0.1' }): Promise<number> {
  onTestFinished(() => void server.close());
  await new Promise<void>(resolve => server.listen(options, resolve));
  return (server.address() as AddressInfo).port;
}

/** A port of loopback where nobody listens: it was ours until now. */
async function closedPort(): Promise<number> {
  const server = createServer();
  const port = await listen(server);
  await new Promise(resolve => server.close(resolve));
  return port;
}

describe('connecting', () => {
  it('opens a connection and closes it again', async () => {
    const closed = Promise.withResolvers<undefined>();
    const server = createServer(socket => socket.resume().on('close', () => closed.resolve(undefined)));
    const port = await listen(server);
    expect(await hostNetwork.connect({ host: '127.0.0.1', port }, limit, duringTest())).toEqual({
      open: true,
      address: '127.0.0.1',
    });
    await closed.promise;
  });

  it('tries every address of a name', async () => {
    const port = await listen(createServer());
    const connection = await hostNetwork.connect({ host: 'localhost', port }, limit, duringTest());
    expect(connection).toEqual({ open: true, address: '127.0.0.1' });
  });

  it('says that the connection is refused', async () => {
    const port = await closedPort();
    expect(await hostNetwork.connect({ host: '127.0.0.1', port }, limit, duringTest())).toEqual({
      open: false,
      reason: 'connection refused',
      reasonCode: 'refused',
    });
  });

  it('says that nothing answers within the limit', async () => {
    const port = await fullPort();
    expect(await hostNetwork.connect({ host: '127.0.0.1', port }, 100, duringTest())).toEqual({
      open: false,
      reason: 'no answer',
      reasonCode: 'silent',
    });
  });

  it('says that a unix socket is not there, is open, and is no socket at all', async () => {
    const folder = temporaryFolder();
    const path = join(folder, 'socket');
    const connect = (to: string) => hostNetwork.connect({ path: to }, limit, duringTest());
    expect(await connect(path)).toEqual({ open: false, reason: 'no such socket' });
    await listen(createServer(), { path });
    expect(await connect(path)).toEqual({ open: true, address: path });
    writeFileSync(join(folder, 'file'), '');
    expect(await connect(join(folder, 'file'))).toMatchObject({ open: false, reason: 'connection refused' });
  });

  it('ends at once on abort, with the reason of the abort', async () => {
    const port = await fullPort();
    const abort = new AbortController();
    const connecting = hostNetwork.connect({ host: '127.0.0.1', port }, limit, abort.signal);
    abort.abort(new Error('stopped'));
    await expect(connecting).rejects.toThrow('stopped');
    await expect(hostNetwork.connect({ host: '127.0.0.1', port }, limit, abort.signal)).rejects.toThrow('stopped');
  });

  it.each([
    ['EHOSTUNREACH', 'no route to host'],
    ['ENETUNREACH', 'network unreachable'],
    ['ENOTFOUND', 'name does not resolve'],
    ['EAI_AGAIN', 'name does not resolve: the name server does not answer'],
    ['EPROTOTYPE', 'is a socket of another type'],
    ['ERR_SSL_WRONG_VERSION_NUMBER', 'does not speak TLS, or no version of it that is still safe'],
    ['HPE_INVALID_CONSTANT', 'does not speak HTTP'],
    ['EWHATEVER', 'what it says'],
  ])('reports %s in words', (code, words) => {
    expect(toNetworkFailure(Object.assign(new Error('what it says'), { code })).reason).toBe(words);
  });
});

describe('asking a daemon of this machine', () => {
  const answer = (_request: unknown, response: { writeHead(status: number): { end(text: string): void } }): void => {
    response.writeHead(418).end('short and stout');
  };

  it('gets the status of a page over a unix socket', async () => {
    const socket = join(temporaryFolder(), 'socket');
    await listen(createHttp(answer), { path: socket });
    const page = await hostNetwork.getLocal({ socket }, '/', limit, duringTest());
    expect(page).toEqual({ status: 418 });
  });

  it('gets the status of a page over TLS from a daemon that signed its own certificate', async () => {
    const tlsPort = await listen(createHttps(selfSigned, answer));
    const page = await hostNetwork.getLocal({ tlsPort, host: '127.0.0.1' }, '/', limit, duringTest());
    expect(page).toEqual({ status: 418 });
  });

  it('says why it has no answer', async () => {
    const socket = join(temporaryFolder(), 'socket');
    expect(await hostNetwork.getLocal({ socket }, '/', limit, duringTest())).toEqual({ reason: 'no such socket' });
    const tlsPort = await closedPort();
    expect(await hostNetwork.getLocal({ tlsPort, host: '127.0.0.1' }, '/', limit, duringTest())).toEqual({
      reason: 'connection refused',
    });
    const silent = createServer();
    await listen(silent, { path: socket });
    expect(await hostNetwork.getLocal({ socket }, '/', 50, duringTest())).toEqual({ reason: 'no answer' });
  });

  it.each([
    ['220 mail.example.com ESMTP\r\n', 'does not speak HTTP'],
    ['HTTP/1.1 20', 'does not speak HTTP'],
    ['x'.repeat(5000), 'does not speak HTTP'],
    ['', 'connection closed without an answer'],
  ])('says what is wrong with what answers %j on a unix socket', async (text, reason) => {
    const socket = join(temporaryFolder(), 'socket');
    await listen(
      createServer(connection => connection.end(text)),
      { path: socket },
    );
    expect(await hostNetwork.getLocal({ socket }, '/', limit, duringTest())).toEqual({ reason });
  });

  it('takes a status line that comes in pieces', async () => {
    const socket = join(temporaryFolder(), 'socket');
    const answering = createServer(connection => {
      connection.write('HTTP/1.');
      setImmediate(() => connection.write('1 401 Unauthorized\r\n'));
    });
    await listen(answering, { path: socket });
    expect(await hostNetwork.getLocal({ socket }, '/', limit, duringTest())).toEqual({ status: 401 });
  });

  it('ends at once on abort', async () => {
    const socket = join(temporaryFolder(), 'socket');
    await listen(createServer(), { path: socket });
    const abort = new AbortController();
    const asking = hostNetwork.getLocal({ socket }, '/', limit, abort.signal);
    abort.abort(new Error('stopped'));
    await expect(asking).rejects.toThrow('stopped');
  });
});

describe('a page that curl gets', () => {
  const get = (url: string, ca?: string) => hostNetwork.get({ url, ca, wantsBody: false }, limit, duringTest());
  const serve = (options: ServerOptions) => listen(createHttps(options, (_, response) => response.end()));

  it('may end its header lines in LF alone', async () => {
    const port = await listen(createServer(socket => socket.resume().end('HTTP/1.0 200 OK\nServer: sh\n\n')));
    expect(await get(`http://127.0.0.1:${port}/`)).toMatchObject({ status: 200 });
  });

  it('may have its address as the common name of its certificate, but no other name', async () => {
    const [own, other] = await Promise.all([serve(namedByAddress), serve(selfSigned)]);
    expect(await get(`https://127.0.0.1:${own}/`, namedByAddress.cert)).toMatchObject({ status: 200 });
    expect(await get(`https://127.0.0.1:${other}/`, selfSigned.cert)).toMatchObject({ certificate: 'other-name' });
  });

  it('is said to want a client certificate if it does', async () => {
    const port = await serve({ ...namedByAddress, requestCert: true, rejectUnauthorized: true });
    expect(await get(`https://127.0.0.1:${port}/`, namedByAddress.cert)).toEqual({
      reason: 'asks for a client certificate, which muster does not have',
    });
  });
});

it('a UDP probe gets no answer from an open port, and is refused by a closed one', async () => {
  const socket = createSocket('udp4').bind(0, '127.0.0.1');
  await once(socket, 'listening');
  const target = { address: '127.0.0.1', port: socket.address().port };

  const received = once(socket, 'message');
  expect(await hostNetwork.probeUdp(target, 200, duringTest())).toMatchObject({ reasonCode: 'silent' });
  expect((await received)[0]).toHaveLength(0);

  await once(socket.close(), 'close');
  expect(await hostNetwork.probeUdp(target, limit, duringTest())).toMatchObject({ reasonCode: 'refused' });
});

it('a UDP probe comes from the given address, and fails if this machine lacks it', async () => {
  await using socket = createSocket('udp4').bind(0, '127.0.0.1');
  await once(socket, 'listening');
  const target = { address: '127.0.0.1', port: socket.address().port };

  const received = once(socket, 'message');
  await hostNetwork.probeUdp({ ...target, from: '127.0.0.2' }, 200, duringTest());
  expect((await received)[1]).toMatchObject({ address: '127.0.0.2' });

  const answer = await hostNetwork.probeUdp({ ...target, from: '203.0.113.77' }, limit, duringTest());
  expect(answer).toMatchObject({ reasonCode: 'no-local-address' });
});
