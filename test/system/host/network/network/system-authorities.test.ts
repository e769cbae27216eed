import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { authority } from '../../support/certificates.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const get = `
const { hostNetwork } = await import(${JSON.stringify(new URL('../../../../../src/system/host/network/network.ts', import.meta.url).href)});
const request = { url: process.argv[1], ca: undefined, wantsBody: true };
console.log(JSON.stringify(await hostNetwork.get(request, 5000, new AbortController().signal)));`;

it('trusts the authorities of the system, which OpenSSL finds for itself', async () => {
  const file = join(temporaryFolder(), 'authorities.pem');
  writeFileSync(file, authority.ca);
  const server = createServer(authority.issued.loopback, (_request, response) => response.end('hello'));
  onTestFinished(() => void server.close());
  await new Promise<void>(resolve => server.listen({ port: 0, host: '127.0.0.1' }, resolve));
  const { port } = server.address() as AddressInfo;
  // A process reads the system's authorities once.
  const argv = ['--input-type=module', '--eval', get, `https://localhost:${port}/`];
  const { stdout } = await promisify(execFile)(process.execPath, argv, { env: { SSL_CERT_FILE: file } });
  expect(JSON.parse(stdout)).toEqual({ status: 200, body: 'hello' });
});
