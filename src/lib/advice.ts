/**
 * Reads an advice as a list of steps. JSON and stored reports have each advice as one text, in this notation:
 * `what to do: command; another command; what to do next`. A command ends its clause.
 */

export interface AdviceStep {
  /** The words of the step. They are empty if the commands need no explanation. */
  readonly text: string;
  /**
   * The commands, each ready to paste into a shell. A word in capitals stands for something that muster cannot know.
   */
  readonly commands: readonly string[];
}

const verbs = 'up|down|check|plan|status|report|skip|release|init|install|uninstall|explain|rehearse|schema';
const programs = [
  String.raw`muster (?:${verbs}|--help)|systemctl|journalctl|coredumpctl|timedatectl|systemd-(?:analyze|escape|tmpfiles)|busctl|udevadm`,
  String.raw`pcs|crm\w*|corosync-(?:\w+tool|cmapctl|keygen|q\w+-tool)|stonith_admin|attrd_updater|cibadmin|dlm_tool`,
  String.raw`nmcli|networkctl|iscsiadm|lsblk|findmnt|chronyc|ntpq|ip|ss|nc|getent|ausearch|dmesg|uptime|vmstat`,
  String.raw`ls|df|du|mv|cp|rm|mkdir|touch|chmod|chown|groupadd|sed|grep|sha256sum|ldd|iconv|ps|pgrep|pkill|fuser|modprobe|man`,
].join('|');
/**
 * These programs are also ordinary words. They count as a command only before an option, a path, a number or a
 * placeholder.
 */
const programsOrWords = 'corosync|pacemakerd|sbd|multipath|install|find|free|kill|mount|ping|head|watch';
const commandStart = String.raw`(?:(?:${programs})(?= |;|$)|(?:${programsOrWords}) [-/A-Z\d])`;

const inQuotes = String.raw`'[^']*'|"[^"]*"|\\.`;
const command = new RegExp(String.raw`^${commandStart}(?:${inQuotes}|(?!; ).)*`, 's');
/** Matches the signs of a sentence, because a sentence may begin with a program too, as in `crm_mon did not answer`. */
const sentenceMarks = /, |: (?![/|])| (?:is|are|has|did|does|cannot|could|would|and|or|the|which|still|for|with) /;

export function stepsOf(advice: string): AdviceStep[] {
  const steps: AdviceStep[] = [];
  let rest = advice;
  while (rest !== '') {
    const found = leadingCommand(rest);
    const part = found ?? leadingWords(rest);
    rest = rest.slice(part.length + '; '.length);

    if (found === undefined) steps.push({ text: part, commands: [] });
    else {
      const { text = '', commands = [] } = steps.pop() ?? {};
      steps.push({ text, commands: [...commands, found] });
    }
  }
  return steps;
}

function leadingCommand(text: string): string | undefined {
  const [found] = command.exec(text) ?? [];
  if (found === undefined) return undefined;
  const bare = found.replaceAll(new RegExp(inQuotes, 'g'), '');
  return sentenceMarks.test(bare) ? undefined : found;
}

/** Words end at a semicolon, or at the colon before a command. Neither counts in backticks or brackets. */
function leadingWords(text: string): string {
  for (const { 0: mark, index } of text.matchAll(/`[^`]*`|\([^()]*\)|; |: /g)) {
    const isEnd = mark === '; ' || (mark === ': ' && leadingCommand(text.slice(index + mark.length)) !== undefined);
    if (isEnd) return text.slice(0, index);
  }
  return text;
}

export function hasCommand(advice: string): boolean {
  return stepsOf(advice).some(({ commands }) => commands.length > 0);
}

/** Returns the words of a step, with the colon that leads to its commands. */
export function leadOf({ text, commands }: AdviceStep): string {
  return commands.length === 0 ? text : `${text || 'run'}:`;
}

/** Splits a command into words. Words in quotes stay together. */
export function shellWords(line: string): string[] {
  return line.match(new RegExp(String.raw`(?:${inQuotes}|\S)+`, 'g')) ?? [];
}

const adviceKeys = ['advice', 'remedy', 'hint'];

/**
 * Returns a copy of a JSON document in which each object with an advice has its `steps`. Events stay as they were
 * recorded.
 */
export function withSteps(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withSteps);
  if (typeof value !== 'object' || value === null) return value;

  const entries = Object.entries(value).flatMap(([key, inner]: [string, unknown]): [string, unknown][] => {
    if (key === 'events') return [[key, inner]];
    if (!adviceKeys.includes(key) || typeof inner !== 'string') return [[key, withSteps(inner)]];
    return [
      [key, inner],
      ['steps', stepsOf(inner)],
    ];
  });
  return Object.fromEntries(entries);
}
