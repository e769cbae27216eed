/** Why pcsd does not start. */
import { addListenAddress, anyOf, causes, fixErrorIn, logged } from '../cause.ts';
import { inState } from './companions.ts';

const pcsd = 'pcsd.service';
const ruby = 'pcsd-ruby.service';
const withoutPcsd = {
  of: [pcsd],
  why: 'the cluster works without pcsd, but pcs on other nodes cannot manage this one, and its web interface is down',
  rerun: 'up',
} as const;

export const pcsdCauses = causes(withoutPcsd, {
  'pcsd-port-taken': {
    message: "another program uses pcsd's port (2224, or PCSD_PORT)",
    todo: 'find the program: ss -ltnp "sport = :2224"; stop it, or set PCSD_PORT on all nodes in /etc/default/pcsd (Debian) or /etc/sysconfig/pcsd',
    find: logged(pcsd, /\[Errno 98\] Address already in use/),
  },
  'pcsd-address-missing': {
    message: 'no interface has the address that pcsd should listen on',
    todo: `compare: ip -brief address; grep PCSD_BIND_ADDR /etc/default/pcsd /etc/sysconfig/pcsd; ${addListenAddress}`,
    find: logged(pcsd, /\[Errno 99\] Cannot assign requested address/),
  },
  'pcsd-permissions': {
    message: 'pcsd is not allowed to read or write its own files',
    todo: 'restore the owner and mode: chown -R root:root /var/lib/pcsd && chmod 600 /var/lib/pcsd/*; if that does not help: dmesg | grep -i -e apparmor -e avc',
    find: logged(pcsd, /\[Errno 13\]|Permission denied/),
  },
  'pcsd-certificate': {
    message: "pcsd's certificate or key is damaged, or they do not match",
    todo: 'move both away, and pcsd creates new ones: mv /var/lib/pcsd/pcsd.crt /var/lib/pcsd/pcsd.key $(mktemp -d /root/pcsd.XXXXXX); to install your own: pcs pcsd certkey CRT KEY',
    find: logged(
      pcsd,
      /SSL certificate does not match the key|Invalid SSL certificate|Unable to load SSL (?:certificate|key)/i,
    ),
  },
  'pcsd-disk-full': {
    message: 'pcsd cannot write its files, because the disk is full',
    todo: 'free some space: df -h /var/lib/pcsd /var/log/pcsd; journalctl --vacuum-size=200M',
    find: logged(pcsd, /\[Errno 28\]|No space left on device/),
  },
  'pcsd-environment-missing': {
    message: "pcsd's environment file is missing",
    todo: 'create an empty one: touch /etc/default/pcsd (not on Debian: /etc/sysconfig/pcsd); or reinstall pcs',
    find: anyOf(...[ruby, pcsd].map(unit => logged(unit, /Failed to load environment files/))),
  },
  'pcsd-ruby-failed': {
    message: 'pcsd-ruby.service did not start, and pcsd needs it',
    todo: fixErrorIn(ruby),
    find: inState([ruby], 'activeState', 'failed'),
  },
});
