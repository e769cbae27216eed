import { describe, expect, test } from 'vitest';
import { updateExitStatusTable } from '../../scripts/docs/command-tables.ts';
import { renderClusterTable } from '../../src/commands/status/output/cluster-table.ts';
import { assignBootOffsets, listNumberedRuns } from '../../src/report/history/boot-numbers.ts';
import { renderRunList } from '../../src/report/history/render-run-list.ts';
import { parser } from '../cli/support/parser.ts';
import { bootId, inBoot, record } from '../report/support/boots.ts';
import * as runs from '../report/support/runs.ts';
import { reportOf } from '../report/support/stream.ts';
import { blocks, read, section } from './support/pages.ts';
import { sampleOutputs } from './support/sample-node.ts';

const page = read('docs/commands.md');
const program = parser();
const verbs = program.commands.map(command => command.name());

/** The long options of a verb, also those that every verb has. */
function optionsOf(verb: string): readonly (string | undefined)[] {
  return program.commands.find(command => command.name() === verb)?.options.map(({ long }) => long) ?? [];
}

const published = { state: 'online', degraded: false, unmet: [] } as const;
const sampleOverview = renderClusterTable(
  {
    schema: 'muster.cluster/1',
    dc: 'n1',
    nodes: [
      {
        ...published,
        node: 'n1',
        outcome: 'degraded',
        unmet: ['nas'],
        publishedAt: '2026-11-22T15:23:03.124Z',
        waited: null,
      },
      { ...published, node: 'n2', outcome: 'ready', publishedAt: '2026-11-22T15:23:09.957Z', waited: null },
    ],
    unseen: [],
  },
  { columns: 80, colour: false, utf8: true },
);

describe('docs/commands.md', () => {
  test('has a section on every verb, in the order of --help, and on no other', () => {
    const titles = [...page.matchAll(/^## (\w+)$/gm)].map(match => match[1]);
    expect(titles).toEqual(verbs);
  });

  test('names below a verb only options that it has', () => {
    const named = verbs.flatMap(verb =>
      [...section(page, verb).matchAll(/`(--[a-z-]+)/g)].map(([, option]) => ({ verb, option })),
    );
    expect(named).toContainEqual({ verb: 'down', option: '--force' });
    expect(named.filter(({ verb, option }) => !optionsOf(verb).includes(option))).toEqual([]);
  });

  test('has the table that node scripts/docs/command-tables.ts writes', () => {
    expect(page).toContain('<!-- exit statuses: ');
    expect(updateExitStatusTable(page)).toBe(page);
  });

  test('shows what the program prints, and so does docs/report.md', async () => {
    const { check, plan, status, up } = await sampleOutputs();
    const shown = (verb: string) => blocks(section(page, verb)).map(({ text }) => text);
    expect(shown('check')).toEqual([`# muster check\n${check}`]);
    expect(shown('status')).toEqual([`# muster status\n${status}`, `# muster status --cluster\n${sampleOverview}`]);
    expect(shown('plan')).toEqual([plan.slice(plan.indexOf('Wait for all'))]);
    expect(blocks(read('docs/report.md'))[0]?.text).toBe(`# muster up\n${up}`);
  });

  test('shows what report --list prints', () => {
    const boots = assignBootOffsets(
      [
        record(4, inBoot(4), inBoot(4, reportOf(runs.allUpAlready()), { startedAt: '2026-03-04T09:40:00+01:00' })),
        record(3, inBoot(3, reportOf(runs.lateBoot()))),
        record(1),
      ],
      bootId(4),
    );
    const list = renderRunList(
      boots.flatMap(boot => listNumberedRuns(boot).toReversed()),
      { columns: 80, colour: false, utf8: true },
    );
    expect(blocks(section(page, 'report')).map(({ text }) => text)).toContain(`# muster report --list\n${list}`);
  });
});

describe('docs/report.md', () => {
  const { documents } = JSON.parse(read('test/interface/released.json')) as { documents: Record<string, object> };
  const other = section(read('docs/report.md'), 'Other JSON documents');
  const own = ['muster.report/1', 'muster.state/1', 'muster.boot/1'];

  test.each(Object.entries(documents).filter(([schema]) => !own.includes(schema)))(
    'names the keys of %s',
    (schema, keys) => {
      const row = other.split('\n').find(line => line.includes(`\`${schema}\``)) ?? '';
      for (const key of Object.keys(keys).filter(name => /^\w+$/.test(name) && name !== 'schema'))
        expect(row).toContain(`\`${key}\``);
    },
  );
});
