import { expect, test } from 'vitest';
import { node } from '../../commands/support/node.ts';

const file = `version: 1
deadline: 5s
prerequisites:
  web:  { http: "https://admin:hunter2@nas.example.com/health?token=hunter2" }
  san:  { command: [san-check, --password, hunter2, "Authorization: Bearer hunter2"], required: false }
`;

test.each([
  ['check'],
  ['check --format json'],
  ['plan'],
  ['plan --format json'],
  ['up'],
  ['up -v --format json'],
  ['up --dry-run'],
])('%s shows no secret of the file, nor leaves one in a record', async command => {
  const testNode = node({ file });
  testNode.world.host.commands.answer(['san-check', '--password', 'hunter2', 'Authorization: Bearer hunter2'], {
    exitCode: 1,
    stderr: 'login hunter2 refused\n',
  });
  const url = 'https://admin:hunter2@nas.example.com/health?token=hunter2';
  testNode.world.host.network.setUrl(url, { status: 500, body: 'hunter2' });
  const texts: string[] = [];
  for (const commandLine of [command, 'status', 'status --format json', 'report', 'report -v --format json']) {
    const { out, err } = await testNode.run(...commandLine.split(' '));
    texts.push(out, err);
  }
  expect(texts.join('\n')).toContain('***');
  expect(texts.join('\n')).not.toContain('hunter2');
});

test.each([
  'a: { http: "http://nas/", headers: { apikey: S3CR3T, Token: "S3CR3T" }, timeot: 5s }',
  'a: { http: "http://nas/", headers: { apikey:S3CR3T } }',
  'a:\n    http: http://nas/\n    headers:\n      Token: a\n      B: b\n      C: c\n      Token: S3CR3T',
])('an error of the file shows no header: %j', async entry => {
  const testNode = node({ file: `version: 1\nprerequisites:\n  ${entry}\n` });
  const { code, err } = await testNode.run('check');
  expect(code).toBe(78);
  expect(err + (await testNode.run('status', '--check')).out).not.toContain('S3CR3T');
});
