/** Remedies on several lines, so that the commands in them can be copied and pasted. */
import { widthOf, wrap } from './layout.ts';

/** They stand for a blank at which no line may end, and for one at which a shell needs a backslash. Each is as wide as a blank. */
const [tied, inCommand] = ['\ue000', '\ue001'];
const programs = [
  String.raw`muster|systemctl|journalctl|coredumpctl|timedatectl|systemd-\S+|udevadm|dmesg`,
  String.raw`pcs|crm\w*|corosync(?:-\S+)?|stonith_admin|pacemakerd|sbd|chronyc|ntpq`,
  String.raw`ls|df|du|mv|cp|rm|install(?= -)|groupadd|mkdir|touch|chmod|chown|sed|grep|find|ldd|man|iconv|ps|pgrep|pkill|kill|fuser|vmstat|getent|ip|ss|nc|ping|mount|findmnt`,
].join('|');
/** From a colon to the next semicolon that is not in quotes. */
const command = new RegExp(`(?<=: )(?:${programs}) (?:"[^"]*"|'[^']*'|[^;"'])+`, 'g');

/** As `wrap`. A command stays on one line; where it is longer than that, its lines end with a backslash, as in a shell. */
export function wrapRemedy(first: string, remedy: string, columns: number): string[] {
  const room = columns - widthOf(first);
  const text = remedy.replaceAll(command, words =>
    words.replaceAll(' ', widthOf(words) <= room ? tied : `${inCommand} `),
  );
  // The backslash needs two columns.
  return wrap(first, text, text.includes(inCommand) ? columns - 1 : columns).map(line =>
    line
      .replace(new RegExp(`${inCommand}$`), ' \\')
      .replaceAll(inCommand, '')
      .replaceAll(tied, ' '),
  );
}
