/** Why pcsd does not start. */
import { factOf } from '../../systemd/why.ts';
import { addListenAddress, anyOf, culpritSays, fixErrorIn, logged, unitOf, type Cause } from '../cause.ts';

const pcsd = 'pcsd.service';
const why =
  'the cluster works without pcsd, but pcs on other nodes cannot manage this one, and its web interface is down';

export const pcsdCauses: readonly Cause[] = [
  {
    code: 'pcsd-port-taken',
    of: 'pcsd',
    message: "another program uses pcsd's port (2224, or PCSD_PORT)",
    why,
    todo: 'find the program: ss -ltnp "sport = :2224"; stop it, or set PCSD_PORT on all nodes in /etc/default/pcsd (Debian) or /etc/sysconfig/pcsd',
    rerun: 'up',
    find: logged(pcsd, /\[Errno 98\] Address already in use/),
  },
  {
    code: 'pcsd-address-missing',
    of: 'pcsd',
    message: 'no interface has the address that pcsd should listen on',
    why,
    todo: `compare: ip -brief address; grep PCSD_BIND_ADDR /etc/default/pcsd /etc/sysconfig/pcsd; ${addListenAddress}`,
    rerun: 'up',
    find: logged(pcsd, /\[Errno 99\] Cannot assign requested address/),
  },
  {
    code: 'pcsd-permissions',
    of: 'pcsd',
    message: 'pcsd is not allowed to read or write its own files',
    why,
    todo: 'restore the owner and mode: chown -R root:root /var/lib/pcsd && chmod 600 /var/lib/pcsd/*; if that does not help: dmesg | grep -i -e apparmor -e avc',
    rerun: 'up',
    find: logged(pcsd, /\[Errno 13\]|Permission denied/),
  },
  {
    code: 'pcsd-certificate',
    of: 'pcsd',
    message: "pcsd's certificate or key is damaged, or they do not match",
    why,
    todo: 'move both away, and pcsd creates new ones: mv /var/lib/pcsd/pcsd.crt /var/lib/pcsd/pcsd.key $(mktemp -d /root/pcsd.XXXXXX); to install your own: pcs pcsd certkey CRT KEY',
    rerun: 'up',
    find: logged(
      pcsd,
      /SSL certificate does not match the key|Invalid SSL certificate|Unable to load SSL (?:certificate|key)/i,
    ),
  },
  {
    code: 'pcsd-disk-full',
    of: 'pcsd',
    message: 'pcsd cannot write its files, because the disk is full',
    why,
    todo: 'free some space: df -h /var/lib/pcsd /var/log/pcsd; journalctl --vacuum-size=200M',
    rerun: 'up',
    find: logged(pcsd, /\[Errno 28\]|No space left on device/),
  },
  {
    code: 'pcsd-environment-missing',
    of: 'pcsd',
    message: "pcsd's environment file is missing",
    why,
    todo: 'create an empty one: touch /etc/default/pcsd (not on Debian: /etc/sysconfig/pcsd); or reinstall pcs',
    rerun: 'up',
    find: anyOf(
      logged('pcsd-ruby.service', /Failed to load environment files/),
      culpritSays(/Failed to load environment files/),
    ),
  },
  {
    code: 'pcsd-ruby-failed',
    of: 'pcsd',
    message: 'pcsd-ruby.service did not start, and pcsd needs it',
    why,
    todo: fixErrorIn('pcsd-ruby.service'),
    rerun: 'up',
    find: evidence => {
      const ruby = unitOf(evidence, 'pcsd-ruby.service');
      return ruby?.activeState === 'failed' ? { seen: `pcsd-ruby.service ${factOf(ruby)}` } : undefined;
    },
  },
];
