import { expect, test } from 'vitest';
import { listRingEndpoints, parseCorosyncConfSections, parseCorosyncNodes } from '../../src/cluster/corosync-conf.ts';

test('a megabyte of opened sections does not fill the memory', () => {
  const sections = parseCorosyncConfSections('a {\n'.repeat(250_000));
  expect(sections).toHaveLength(250_000);
  expect(sections.at(-1)?.path).toHaveLength(255);
});

test.each([
  ['knet counts up from 5405', '', [5405, 5407]],
  ['the rings of corosync 2 share one', 'rrp_mode: passive', [5405, 5405]],
  ['a link has its own', 'interface {\nlinknumber: 2\nmcastport: 6000\n}', [5405, 6000]],
  ['an interface without a number is the first', 'interface {\nmcastport: 6000\n}', [6000, 5407]],
])('the ports of the rings: %s', (_, totem, [first, second]) => {
  const conf = `totem {\n${totem}\n}\nnodelist {\nnode {\nname: n2\nring0_addr: n2\nring2_addr: 10.0.2.2\n}\n}`;
  expect(parseCorosyncNodes(conf).flatMap(node => listRingEndpoints(node, conf))).toEqual([
    { ring: 0, host: 'n2', port: first },
    { ring: 2, host: '10.0.2.2', port: second },
  ]);
});
