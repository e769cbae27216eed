/**
 * Splits a remedy into steps, each with an explanation and shell commands. JSON and stored reports hold the remedy as
 * one text, such as `what to do: command; another command; what to do next`. A command extends to the next semicolon.
 */

export interface RemedyStep {
  /** The explanation of the step, without its commands. It is empty if the commands need no explanation. */
  readonly text: string;
  /**
   * The commands, each ready to paste into a shell. A word in capitals, such as FILE, is a placeholder that the
   * administrator must fill in.
   */
  readonly commands: readonly string[];
}

const verbs = 'up|down|check|plan|status|report|skip|release|init|install|uninstall|explain|rehearse|schema|completion';
const programs = [
  String.raw`muster (?:${verbs}|--help)|systemctl|journalctl|coredumpctl|timedatectl|systemd-(?:analyze|escape|tmpfiles)|busctl|udevadm`,
  String.raw`pcs|crm\w*|corosync-(?:\w+tool|cmapctl|keygen|q\w+-tool)|stonith_admin|attrd_updater|cibadmin|dlm_tool`,
  String.raw`nmcli|networkctl|firewall-cmd|zpool|iscsiadm|lsblk|findmnt|chronyc|ntpq|ip|ss|nc|getent|ausearch|dmesg|uptime|vmstat`,
  String.raw`ls|df|du|mv|cp|rm|mkdir|touch|chmod|chown|groupadd|sed|grep|sha256sum|ldd|iconv|ps|pgrep|pkill|fuser|modprobe|man`,
].join('|');
/**
 * Program names that also occur as ordinary words in a remedy, such as `find` and `mount`. They count as a command only
 * before an option, a path, a number or a placeholder.
 */
const programsOrWords = 'corosync|pacemakerd|sbd|multipath|install|find|free|kill|mount|ping|head|watch|less';
const commandStart = String.raw`(?:(?:${programs})(?= |;|$)|(?:${programsOrWords}) [-+/A-Z\d])`;

const inQuotes = String.raw`'[^']*'|"[^"]*"|\\.`;
const command = new RegExp(String.raw`^${commandStart}(?:${inQuotes}|(?!; ).)*`, 's');
/**
 * Matches punctuation and words that mark a text as prose rather than a command. Prose may begin with a program name
 * too, as in `crm_mon did not answer`.
 */
const sentenceMarks =
  /, |: (?![/|])| (?:is|are|was|has|did|does|cannot|could|would|and|or|the|this|its|which|still|only|for|with) /;

export function parseRemedySteps(remedy: string): RemedyStep[] {
  const steps: RemedyStep[] = [];
  let rest = remedy;
  while (rest !== '') {
    const found = leadingCommand(rest);
    const part = found ?? leadingProse(rest);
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

/**
 * Returns the prose at the start of a remedy, up to a semicolon or to the colon before a command. Punctuation in
 * backticks or parentheses is ignored.
 */
function leadingProse(text: string): string {
  for (const { 0: mark, index } of text.matchAll(/`[^`]*`|\([^()]*\)|; |: /g)) {
    const isEnd = mark === '; ' || (mark === ': ' && leadingCommand(text.slice(index + mark.length)) !== undefined);
    if (isEnd) return text.slice(0, index);
  }
  return text;
}

export function remedyHasCommand(remedy: string): boolean {
  return parseRemedySteps(remedy).some(({ commands }) => commands.length > 0);
}

/**
 * Returns the explanation to print above the commands of a step, ending in a colon. A step without commands gets no
 * colon, and one without explanation gets `run:`.
 */
export function formatStepIntro({ text, commands }: RemedyStep): string {
  return commands.length === 0 ? text : `${text || 'run'}:`;
}

const remedyKeys = ['advice', 'remedy', 'hint'];

/**
 * Returns a copy of a JSON document that adds `steps` beside each `advice`, `remedy` or `hint`. `steps` is that text
 * split into explanations and commands. Anything under `events` stays unchanged.
 */
export function addRemedyStepsToJson(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(addRemedyStepsToJson);
  if (typeof value !== 'object' || value === null) return value;

  const entries = Object.entries(value).flatMap(([key, inner]: [string, unknown]): [string, unknown][] => {
    if (key === 'events') return [[key, inner]];
    if (!remedyKeys.includes(key) || typeof inner !== 'string') return [[key, addRemedyStepsToJson(inner)]];
    return [
      [key, inner],
      ['steps', parseRemedySteps(inner)],
    ];
  });
  return Object.fromEntries(entries);
}
