import { expect, test } from 'vitest';
import { placesOn, scriptUnit, start } from './support/site.ts';

const placesIn = (script: string) => placesOn(scriptUnit(`#!/usr/bin/env python3\n${script}\n`));

test.each([
  [2, `os.system("${start}")`],
  [4, `"""It's\nold."""\nsubprocess.run(\n  ["pcs", "cluster",\n "start"], check=True)`],
  [3, 'for s in ("corosync", "pacemaker"):\n  subprocess.check_call(["systemctl", "start", s])'],
  [3, 'ALL = ["corosync"]\nfor s in ALL: os.system("systemctl start %s.service" % s)'],
  [3, 'ALL: list[str] = ["corosync"]\nrun(["systemctl", "start", *ALL])'],
  [3, `CMD = "${start}"\nif call(CMD.split()) != 0: pass`],
  [
    3,
    'def up(unit: str):\n  run(f"systemctl start {unit}", shell=True)\n\ndef main():\n  up("corosync")\nsys.exit(main())',
  ],
  [3, 'def ctl(*args):\n  return run(["systemctl", *args])\nctl("start", "corosync")'],
  [4, 'class Node:\n  def up(self, unit):\n    run(["systemctl", "start", unit])\nnode = Node()\nnode.up("corosync")'],
  [3, 'def run(cmd):\n  subprocess.run(cmd, shell=True)\nrun("pcs cluster start")'],
])('finds the start in line %i of %j', async (line, script) => {
  expect(await placesIn(script)).toEqual([`/opt/old:${line}`]);
});

test.each([
  `# os.system("${start}")`,
  `"""\n${start}\nos.system("${start}")\n"""`,
  `print("${start}"); log.error("$(${start})"); raise Failure("${start}")`,
  `run(["logger", "failed; ${start}"])`,
  'run(["systemctl", "is-active", "pacemaker"])',
])('finds none in %j', async script => {
  expect(await placesIn(script)).toEqual([]);
});
