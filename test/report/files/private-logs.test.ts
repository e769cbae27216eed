import { expect, test } from 'vitest';
import { knownFailureCauses } from '../../../src/advice/causes/diagnosis.ts';
import {
  createLogQuoteRedactor,
  getPrivateCopyPath,
  readReportFile,
  writeReportFile,
} from '../../../src/report/files/private-logs.ts';

const path = '/run/muster/state.json';
const log = ['login with hunter2 refused', "store.service: Failed with result 'exit-code'."];

function disk() {
  const stored = new Map<string, { text: string; mode: number }>();
  const readAs = (isRoot: boolean) => (name: string) => {
    const file = stored.get(name);
    return isRoot || file?.mode !== 0o600 ? Promise.resolve(file?.text) : Promise.reject(new Error('EACCES'));
  };
  const write = (name: string, text: string, mode = 0o644) => Promise.resolve(void stored.set(name, { text, mode }));
  return { stored, root: { write, read: readAs(true) }, other: { read: readAs(false) } };
}

test.each<[string, object]>([
  [
    'the log of a service',
    { log, reason: 'store.service did not start, because it failed: login with hunter2 refused' },
  ],
  ['the last line of a prerequisite', { reason: 'store.service failed; its last log line: hunter2' }],
  ['the output of an agent', { message: 'the start of db failed on n1: error; its agent printed: hunter2' }],
  ['what corosync has logged about its file', { reason: 'corosync.conf is not valid; corosync logged: hunter2' }],
  ['the output of a tool', { outputs: [{ lines: ['hunter2'] }] }],
  ['the proof of a cause', { cause: { why: 'it ends', seen: 'corosync.service: hunter2' } }],
])('only root can read %s', async (_, document) => {
  const { root, other } = disk();
  await writeReportFile(root, path, document);
  expect(JSON.parse((await readReportFile(root, path))!)).toEqual(document);
  const open = (await readReportFile(other, path))!;
  expect(Object.keys(JSON.parse(open) as object)).toEqual(Object.keys(document));
  expect(open).not.toContain('hunter2');
});

test('a report without log lines is one file, and outdates an earlier copy', async () => {
  const { stored, root } = disk();
  await writeReportFile(root, path, { log: [] });
  expect([...stored.keys()]).toEqual([path]);
  await writeReportFile(root, path, { log });
  await writeReportFile(root, path, { log: [], outcome: 'ready' });
  expect(await readReportFile(root, path)).toBe('{"log":[],"outcome":"ready"}\n');
});

test('a copy that is cut short does not hide the report', async () => {
  const { stored, root } = disk();
  await writeReportFile(root, path, { log });
  await root.write(getPrivateCopyPath(path), stored.get(getPrivateCopyPath(path))!.text.slice(0, -9));
  expect(await readReportFile(root, path)).toBe('{"log":[]}\n');
});

test('a diagnosis shows other users only names and numbers of a log line', () => {
  const open = knownFailureCauses.flatMap(({ message, remedy }) => [message, remedy]).map(createLogQuoteRedactor([]));
  const places = new Set(open.flatMap(text => text.match(/(?<=\{)\w+(?=\})/g) ?? []));
  expect([...places].sort()).toEqual(['address', 'carrier', 'daemon', 'file', 'id', 'other', 'own', 'path', 'unit']);
});
