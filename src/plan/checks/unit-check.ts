import { readCib } from '../../cluster/cib.ts';
import type { UnitFacts } from '../../systemd/systemd.ts';
import { behindTheGate } from '../behind-the-gate.ts';
import { clusterProvides } from '../cluster-provides.ts';
import type { Finding } from '../finding.ts';
import { prerequisiteUnits, type PrerequisiteUnit } from '../prerequisite-units.ts';
import { factsOfThoseDown, type Sight } from '../sight.ts';
import { typed } from '../../systemd/unit-name.ts';
import { whyNotLoaded } from '../../systemd/why.ts';

/** Services and prerequisites that systemd cannot start, and prerequisites that nothing starts. */
export async function checkUnits(sight: Sight): Promise<Finding[]> {
  const behind = behindTheGate(sight.config);
  const prerequisites = prerequisiteUnits(sight.config);
  const names = prerequisites.map(({ unit }) => unit);
  const [services, down] = await Promise.all([checkServiceUnits(sight), factsOfThoseDown(names, sight)]);
  const later = down.size > 0 ? await startedLater(sight) : [];
  const found = prerequisites.flatMap(one => {
    const details = down.get(one.unit);
    if (details === undefined) return [];
    return one.kind === 'mount'
      ? mountFindings(details, one)
      : unitFindings(details, one, behind.has(one.prerequisite.name) || later.includes(one.unit));
  });
  return [...services, ...found];
}

/** A wait for one of these is `circular`. That check also reports a CIB that cannot be read. */
export async function startedLater({ files }: Sight): Promise<string[]> {
  const cib = await readCib(files).catch(() => undefined);
  return cib ? clusterProvides(cib).flatMap(({ units }) => units) : [];
}

export async function checkServiceUnits(sight: Sight): Promise<Finding[]> {
  const found = sight.config.services.map(async ({ unit, required }) =>
    describeLoad(await sight.unit(unit), { role: 'a service', severity: required ? 'error' : 'warning' }),
  );
  return (await Promise.all(found)).flat();
}

interface Role {
  readonly role: string;
  readonly severity: Finding['severity'];
}

function unitFindings(details: UnitFacts, one: PrerequisiteUnit, comesLater: boolean): Finding[] {
  // A unit that must not run may be masked or missing.
  if (one.state === 'inactive') return [];
  const role = roleOf(one);
  const load = describeLoad(details, role);
  // The cluster starts its resources, and may start a unit that only services after pacemaker require.
  return load.length > 0 || one.started || comesLater ? load : nothingStarts(details, role);
}

/** A mount needs no unit file. systemd creates the unit when something is mounted. */
function mountFindings(details: UnitFacts, one: PrerequisiteUnit): Finding[] {
  if (details.loadState === 'not-found') return [];
  return describeLoad(details, roleOf(one));
}

function roleOf({ prerequisite: { name, required }, alternative }: PrerequisiteUnit): Role {
  return {
    role: `${alternative ? 'an alternative of ' : ''}the prerequisite ${name}`,
    severity: required && !alternative ? 'error' : 'warning',
  };
}

function describeLoad(details: UnitFacts, { role, severity }: Role): Finding[] {
  const why = whyNotLoaded(details.name, details);
  if (!why) return [];
  return [{ code: why.code, severity, message: `${details.name}, ${role}, ${why.fact}`, remedy: why.remedy }];
}

function nothingStarts(details: UnitFacts, { role, severity }: Role): Finding[] {
  const { wantedBy, requiredBy, boundBy, upheldBy, triggeredBy, activeState, job, name } = details;
  const starters = [...wantedBy, ...requiredBy, ...boundBy, ...upheldBy, ...triggeredBy];
  // Devices and scopes appear without a starter. D-Bus or udev may still start a static unit, so this is at most a
  // warning.
  const comesByItself = /\.(device|scope|swap|slice)$/.test(name);
  if (starters.length > 0 || activeState !== 'inactive' || job || comesByItself) return [];
  return [
    {
      code: 'nothing-starts',
      severity: severity === 'error' ? 'warning' : 'note',
      message: `${name}, ${role}, is not running, and no other unit starts it, so it may be missing at boot`,
      remedy:
        details.unitFileState === 'disabled'
          ? `start it at boot: systemctl enable ${typed(name)}`
          : `find out what should start it: systemctl list-dependencies --reverse ${typed(name)}`,
    },
  ];
}
