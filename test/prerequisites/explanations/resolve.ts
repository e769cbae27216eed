import type { ScriptedName } from '../../harnesses/simulation/host.ts';
import { specOf, type Explanation, type SettingsOf } from '../support/explain.ts';

const name = 'nas.example.com';

type Row = Omit<Explanation, 'spec' | 'world'> & {
  readonly settings?: Partial<SettingsOf<'resolve'>>;
  readonly answer: ScriptedName;
};

export const resolve: readonly Explanation[] = (
  [
    {
      title: 'resolves',
      answer: ['fd00::5', '10.9.0.5'],
      status: 'met',
      reason: `${name} resolves to 10.9.0.5, fd00::5`,
    },
    {
      title: 'to the address of `to:`, among others',
      settings: { to: '10.9.0.5' },
      answer: ['10.9.0.6', '10.9.0.5'],
      status: 'met',
      reason: `${name} resolves to 10.9.0.5`,
    },
    {
      title: 'as the server of `server:` says',
      settings: { server: '10.0.0.53:53' },
      answer: ['10.9.0.5'],
      status: 'met',
      reason: `${name} (server 10.0.0.53) resolves to 10.9.0.5`,
    },
    {
      title: 'has records of another `type:`',
      settings: { resolve: '_ldap._tcp.example.com', type: 'SRV' },
      answer: ['{}', '{}'],
      status: 'met',
      reason: '_ldap._tcp.example.com has 2 SRV records',
    },
    {
      title: 'unknown',
      answer: 'unknown',
      status: 'unmet',
      reason: `${name}: name does not resolve`,
      hint: `check /etc/hosts and the name servers in /etc/resolv.conf: getent ahosts ${name}`,
    },
    {
      title: 'another address than that of `to:`',
      settings: { to: '10.9.0.5' },
      answer: ['10.1.1.1'],
      status: 'unmet',
      reason: `${name} resolves to 10.1.1.1, not to 10.9.0.5`,
      hint: 'check /etc/hosts and the name servers in /etc/resolv.conf',
    },
    {
      title: 'another address, as that server says',
      settings: { to: 'fd00::5', server: '[fd00::53]:5353' },
      answer: ['fd00::1'],
      status: 'unmet',
      reason: `${name} (server [fd00::53]:5353) resolves to fd00::1, not to fd00::5`,
      hint: 'check the zone on that server',
    },
    {
      title: 'no answer',
      answer: 'silent',
      status: 'unmet',
      reason: `${name}: the name server does not answer`,
      hint: 'check the name servers in /etc/resolv.conf and the route to them: ip route',
    },
  ] satisfies readonly Row[]
).map(({ settings, answer, ...row }: Row) => {
  const all: SettingsOf<'resolve'> = { resolve: name, to: undefined, server: undefined, type: undefined, ...settings };
  return {
    ...row,
    spec: specOf('resolve', all),
    world: ({ network }) => network.setName(all.resolve, answer, all.server),
  };
});
