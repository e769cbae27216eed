/**
 * Stands in for a file server: `node fuse-server.ts FLAG [TARGET]`, with a mounted /dev/fuse as descriptor 3. The name
 * `link` is a link to TARGET, and every other name is an empty file. While the file FLAG exists, the server takes requests
 * and holds back the answers, so that not even SIGKILL ends their senders.
 */
import { constants, existsSync, read, writeSync } from 'node:fs';
import { constants as system } from 'node:os';
import { promisify } from 'node:util';

const [flag = '', target = ''] = process.argv.slice(2);
const device = 3;
const opcodes = { lookup: 1, forget: 2, getattr: 3, readlink: 5, statfs: 17, init: 26, interrupt: 36, forgetMany: 42 };
const inodes = { root: 1, file: 2, link: 3 };
const types = [0, constants.S_IFDIR, constants.S_IFREG, constants.S_IFLNK];
const held: Buffer[] = [];

/** Builds a structure of linux/fuse.h from numbers at their offsets. */
function struct(size: number, fields: Readonly<Record<number, number>> = {}): Buffer {
  const bytes = Buffer.alloc(size);
  for (const [offset, value] of Object.entries(fields)) bytes.writeInt32LE(value, Number(offset));
  return bytes;
}

const attributes = (inode: number): Buffer => struct(88, { 0: inode, 60: (types[inode] ?? 0) | 0o755, 64: 1 });

function bodyOf(request: Buffer): Buffer | undefined {
  const opcode = request.readUInt32LE(4);
  if (opcode === opcodes.init) return struct(64, { 0: 7, 4: 26 });
  if (opcode === opcodes.getattr) return Buffer.concat([struct(16), attributes(request.readUInt32LE(16))]);
  if (opcode === opcodes.readlink) return Buffer.from(target);
  if (opcode === opcodes.statfs) return struct(80, { 0: 1000, 8: 500, 16: 500, 40: 4096 });
  if (opcode !== opcodes.lookup) return undefined;
  const inode = request.toString('utf8', 40, 45) === 'link\0' ? inodes.link : inodes.file;
  return Buffer.concat([struct(40, { 0: inode }), attributes(inode)]);
}

function answerAll(): void {
  if (existsSync(flag)) return;
  for (const request of held.splice(0)) answer(request);
}

function answer(request: Buffer): void {
  const body = bodyOf(request);
  const head = struct(8, { 0: 16 + (body?.length ?? 0), 4: body ? 0 : -system.errno.ENOSYS });
  writeSync(device, Buffer.concat([head, request.subarray(8, 16), body ?? struct(0)]));
}

setInterval(answerAll, 200);
for (const buffer = Buffer.alloc(65_536); ;) {
  const { bytesRead } = await promisify(read)(device, buffer, 0, buffer.length, null);
  const request = Buffer.from(buffer.subarray(0, bytesRead));
  const opcode = request.readUInt32LE(4);
  if (opcode === opcodes.init) answer(request);
  else if (![opcodes.forget, opcodes.forgetMany, opcodes.interrupt].includes(opcode)) held.push(request);
  answerAll();
}
