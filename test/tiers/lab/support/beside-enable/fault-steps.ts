/** Steps that take something away which muster needs. */
import { executable } from '../../../../harnesses/lab/lab-node.ts';
import { cutShort, program } from './events/fallback.ts';
import { withMuster, type Step } from './life.ts';
import { until } from './waiting-unit-steps.ts';

export const fillRun =
  'mount -o remount,size=$(($(df --output=used -k /run | tail -1) + 64))k /run; ! head -c 1m /dev/zero >/run/fill';
export const freeRun = 'rm /run/fill; mount -o remount,size=64m /run';

/** Until the next boot or an unmount, this script stands in for a program. */
export function replaceProgram(name: string, script: string): string {
  const copy = `/root/${name}`;
  return `printf '#!/bin/sh\\n%s\\n' '${script}' >${copy}; chmod +x ${copy}; mount --bind ${copy} "$(command -v ${name})"`;
}

const untilHasFallenBack = until('systemctl -q is-failed muster-fallback');

/** The program cannot start again, so the fallback steps in. */
export const breakMuster: Step = withMuster(
  `${cutShort}; systemctl kill --kill-who=main --signal=KILL muster; ${untilHasFallenBack}`,
);
export const repairMuster: Step = withMuster(`install ${executable} ${program}`);
