/** Steps for the events around login.service, a required service that hangs until it is repaired. */
import { endsReady } from '../../lab/support/beside-enable/checks.ts';
import { boot, waitFor, withMuster, type Event } from '../../lab/support/beside-enable/life.ts';
import { isIn, until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

export const repair = 'touch /run/repaired';
export const stopLogin = [
  'systemctl stop login',
  withMuster(until('grep -qs "^awaited-after-stop login.service" /run/muster/results')),
] as const;
export const startsLater: Pick<Event, 'wanted' | 'checks'> = { wanted: 'up', checks: [endsReady] };
export const startLogin = [`${repair}; systemctl start login`, waitFor('pacemaker.service')] as const;
export const loginHangs = [boot, isIn('login', 'activating')] as const;
