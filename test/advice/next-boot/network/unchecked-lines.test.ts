import { describe, expect, it } from 'vitest';
import { extractUncheckedNetworkLines } from '../../../../src/advice/next-boot/network/unchecked-lines.ts';

const network = '/etc/systemd/network/a.network';
const keyfile = '/etc/NetworkManager/system-connections/a';
const conf = '/etc/NetworkManager/conf.d/a.conf';
const interfaces = '/etc/network/interfaces';
const netplan = '/etc/netplan/a.yaml';
const mac = '52:54:00:aB:00:01';

/** A semicolon with a blank on each side separates the lines, which are tried one by one. */
describe.each([
  [
    network,
    '[Match]\n',
    `Name=eth0 en* ; MACAddress=${mac} ; PermanentMACAddress=${mac}`,
    'Name=eth0 # a ; Driver=igb ; MACAddress=52:54 ; Address=10.0.0.1/8',
  ],
  [
    network,
    '[Network]\r\n',
    ' Address = 10.0.0.1/8  ; Gateway=fd00::1 ; # a ; ;a ; [Link]',
    'Address=10.0.0.1/8 # a ; Address=10.0.0.1 ; Address=10.0.0.1/33 ; address=10.0.0.1/8 ; Gateway=10.0.0.1/8',
  ],
  [
    network,
    '[Network]\n',
    'DHCP=yes ; DHCP=no ; DHCP=ipv4 ; DHCP=ipv6 ; DHCP=true ; IPv6AcceptRA=no',
    'DHCP=yess ; Bond=a ; [Network]DNS=a ; [Netwrok] ; IPv6AcceptRA=a',
  ],
  [
    network,
    '[Network]\n',
    'Description=a ; DNS=a ; Domains=a ; NTP=a ; LLDP=a ; EmitLLDP=a ; LLMNR=a ; MulticastDNS=a',
    'DNS=a\\',
  ],
  [
    `${network}.d/a.conf`,
    '[Route]\n',
    'Destination=10.0.0.0/8 ; Gateway=10.0.0.1 ; [Address]\nAddress=fd00::1/64',
    'Table=5 ; Metric=5 ; Type=blackhole ; Destination=a',
  ],
  ['/etc/systemd/network/a.link', '', '# a', '[Match]'],
  ['/etc/systemd/network/a.netdev', '', '# a', '[Match]'],
  [
    keyfile,
    '[connection]\n',
    'id=a b ; uuid=a-1 ; interface-name=e.1 ; type=ethernet ; type=802-3-ethernet ; autoconnect=false',
    'id= ; type=bond ; master=a ; autoconnect=no ; ;a ; interface-name=a ',
  ],
  [
    keyfile,
    '[connection]\n',
    'autoconnect-priority=-999 ; timestamp=1 ; zone=a ; lldp=1 ; permissions= ; [proxy]',
    'autoconnect-priority=a ; permissions=user:a',
  ],
  [keyfile, '[ethernet]\n', `mac-address=${mac}`, `mtu=9000 ; cloned-mac-address=${mac}`],
  [
    keyfile,
    '[ipv4]\n',
    'address1=10.0.0.1/8,10.0.0.9 ; route1=10.0.0.0/8 ; gateway=10.0.0.9 ; method=manual ; method=auto',
    'address1=10.0.0.1/8  ; address1=fd00::1/64 ; address1=10.0.0.1/8,10.0.0 ; method=shared',
  ],
  [
    keyfile,
    '[ipv4]\n',
    'dns=a ; dns-search=a ; dns-options=a ; dns-priority=1 ; ignore-auto-dns=true',
    'never-default=true ; route1_options=table=5',
  ],
  [
    keyfile,
    '[ipv6]\n',
    'address1=fd00::1/64 ; method=disabled ; method=ignore ; addr-gen-mode=default',
    'may-fail=false ; address1=10.0.0.1/8',
  ],
  [conf, '[main]\n', 'dns=none ; rc-manager=file ; [logging]\nlevel=INFO ; [connectivity]', 'plugins=a ; [device]'],
  [
    interfaces,
    '',
    'auto a b:1 ; allow-hotplug a ; iface a inet static ; iface a inet6 auto ; iface a inet dhcp ; iface a inet manual',
    'iface a inet ppp ; no-auto-down a',
  ],
  [
    interfaces,
    '',
    'iface lo inet loopback ; source /etc/network/interfaces.d/* ; source-directory interfaces.d',
    'source /root/a',
  ],
  [
    interfaces,
    '\t',
    'address \t10.0.0.1 ; gateway 10.0.0.9 ; netmask 255.0.0.0 ; dns-search a ; down a ; pre-down a ; post-down a',
    'address 10.0.0.256 ; mtu 9000 ; pre-up a ; down a\\',
  ],
  [
    interfaces,
    'up ip ',
    'route add default via 10.0.0.9 ; route replace 10.0.0.0/8 via 10.0.0.9 dev a || true',
    'route del default ; route add default via a ; route add default via 10.0.0.9 table 5',
  ],
  [
    interfaces,
    'post-up ip ',
    'addr add 10.0.0.2/8 dev $IFACE ; route add default via 10.0.0.9',
    'addr add 10.0.0.2/8 dev a; reboot',
  ],
  [
    netplan,
    '',
    '# a ; network: { version: 2, renderer: networkd }',
    'a: [ ; network: { bonds: { a: {} } } ; network: *a',
  ],
  [
    netplan,
    'network:\n ethernets:\n  a:\n   ',
    'addresses: [a] ; gateway4: a ; dhcp6: no ; accept-ra: no ; routes: [{ to: a, via: b }]',
    'adresses: [] ; mtu: 1 ; routes: [{ table: 5 }]',
  ],
  [
    netplan,
    'network:\n ethernets:\n  a:\n   ',
    'nameservers: { search: [a] } ; match: { name: a, macaddress: b } ; renderer: a',
    'match: { driver: a } ; set-name: a',
  ],
])('%s after %j', (path, before, covered, uncovered) => {
  it.each(covered.split(' ; '))('covers %j', line =>
    expect(extractUncheckedNetworkLines(path, before + line)).toBe(''),
  );
  it.each(uncovered.split(' ; '))('does not cover %j', line =>
    expect(extractUncheckedNetworkLines(path, before + line)).not.toBe(''),
  );
});

it('counts the interface of a line that is not covered, but not the covered lines beside it', () => {
  expect(extractUncheckedNetworkLines(network, '[Match]\nName=a\n[Network]\nDNS=b\nBond=c')).toBe(
    '[Match]\n[Match]Name=a\n[Network]Bond=c',
  );
});

it.each([network, netplan])('ignores a draft of %s', path =>
  expect(extractUncheckedNetworkLines(`${path}.new`, 'a')).toBe(''),
);

it('does not parse a huge file', () => {
  expect(extractUncheckedNetworkLines(netplan, `network: { version: 2 }\n${'#'.repeat(65_536)}`)).not.toBe('');
});
