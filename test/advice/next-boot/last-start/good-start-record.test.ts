import { expect, it } from 'vitest';
import {
  goodStartRecordPath,
  readGoodStartRecord,
} from '../../../../src/advice/next-boot/last-start/good-start-record.ts';
import { askNode } from '../support/running-node.ts';

const record = { schema: 'muster.good-start/1', start: 'a', bootId: 'b', states: { '/etc/hosts': 'c' } };

it.each([
  ['reads a record of version 0.4.0, which says nothing about the boot', JSON.stringify(record), record],
  ['ignores a truncated record', '{"schema":', undefined],
  ['ignores a record of another schema', JSON.stringify({ ...record, schema: 'muster.good-start/2' }), undefined],
])('%s', async (_, text, expected) => {
  expect(await askNode({ files: { [goodStartRecordPath]: text } }, readGoodStartRecord)).toEqual(expected);
});
