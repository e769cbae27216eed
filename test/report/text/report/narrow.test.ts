/** A serial console, a phone, half of a split screen: 40 columns. */
import { describe, expect, it } from 'vitest';
import { planRun } from '../../../../src/config/worst-case-plan.ts';
import { assignBootOffsets, listNumberedRuns } from '../../../../src/report/history/boot-numbers.ts';
import { renderRunList } from '../../../../src/report/history/render-run-list.ts';
import { renderCheckResults } from '../../../../src/report/text/check-results.ts';
import { renderPlan } from '../../../../src/report/text/plan.ts';
import { renderTextReport } from '../../../../src/report/text/report.ts';
import { config } from '../../../advice/support/node.ts';
import { bootId, inBoot, record } from '../../support/boots.ts';
import { longWait, pictured } from '../../support/pictures.ts';
import * as runs from '../../support/runs.ts';
import { reportOf } from '../../support/stream.ts';

const style = { columns: 40, colour: false, utf8: true };
const plan = planRun(
  config(`
prerequisites:
  a-storage-array-with-a-long-name: { tcp: "nas.example.com:2049", stable: 5s }
  data: { mount: /srv/data, after: [a-storage-array-with-a-long-name], required: false, timeout: 1min }
services:
  - corosync
  - { unit: pacemaker, attempts: 1 }
`),
);
const list = assignBootOffsets([record(20, inBoot(20)), record(19, inBoot(19, reportOf(runs.lateBoot())))], bootId(20));
const checked = {
  ...{ name: 'data', kind: 'mount', text: 'mount /srv/data', required: true, status: 'unmet' as const },
  ...{ reason: '/srv/data: not mounted', hint: 'srv-data.mount is inactive: systemctl start srv-data.mount' },
};

/** What a person reads a word at a time: a word or two beside a wide indent, in more lines than one. */
const columnsOfWords = (text: string) => /(?:^ {20,}\S{1,14}\n){2,}/m.exec(text)?.[0];
/** Journal lines are shown as the journal has them. */
const tooWide = (text: string) => text.split('\n').filter(line => line.length > 40 && !line.startsWith('      | '));

describe('on 40 columns', () => {
  it.each(Object.keys(pictured).filter(name => name !== 'hostile' && name !== 'of 300'))(
    'the report of a run fits and can be read: %s',
    name => {
      const text = renderTextReport(reportOf(pictured[name] ?? [], 2900), { ...style, all: true });
      expect([tooWide(text), columnsOfWords(text)]).toEqual([[], undefined]);
    },
  );

  it('the times of services stand in words', () => {
    expect(renderTextReport(reportOf(longWait()), { ...style, all: false })).toContain(`
  pcsd.service  ready
    requested 14min 2.35s, active 14min
    4.05s, ready 14min 5.00s
    answers on /run/pcsd.socket
`);
  });

  it('the plan is a tree without columns', () => {
    const text = renderPlan(plan, [], style);
    expect(text.split('\n').slice(1, 10)).toEqual([
      '  ├─ a-storage-array-with-a-long-name',
      '  │  │    tcp nas.example.com:2049',
      '  │  │    (stable for 5s)',
      '  │  │    no limit at boot',
      '  │  └─ data',
      '  │       mount /srv/data (optional)',
      '  │       at most 1min',
      '  └─ corosync-config',
      '       corosync.conf is valid (added by',
    ]);
    expect(columnsOfWords(text)).toBeUndefined();
  });

  it('a run of the list has two lines', () => {
    expect(renderRunList(list.flatMap(listNumberedRuns), style)).toBe(
      [
        '0 a1b2c314 1  2026-03-20 03:12, by',
        '              systemd',
        '    ready, ready after 8.2s; longest',
        '    wait san 3.1s',
        '-1 a1b2c313 1  2026-03-19 03:12, by',
        '               systemd',
        '    not ready; longest wait san 2min',
        '',
      ].join('\n'),
    );
  });

  it('a check reports below the name what does not fit beside it', () => {
    expect(renderCheckResults([checked], style)).toBe(
      [
        'unmet    data  /srv/data: not mounted',
        '    srv-data.mount is inactive:',
        '      systemctl start srv-data.mount',
        '0 of 1 met; 1 required prerequisite is not met',
        '',
      ].join('\n'),
    );
  });
});
