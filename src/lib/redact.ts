/** Takes secrets out of texts before anybody reads them: what is printed ends up in journals, reports and tickets. */

type Mask = (secret: string) => string;

const hidden: Mask = () => '***';

/** Masks a secret with stars of the same length and keeps its line ends, so that no position in the text moves. */
export const sameLength: Mask = secret => secret.replace(/\S/gu, '*');

// Every repetition is bounded, so that no text takes quadratic time.
const secretName = String.raw`[\w.-]{0,40}(?:passw(?:or)?d|passphrase|passwort|secret|token|credentials?|signature|api[-_]?key|access[-_]?key|secret[-_]?key|(?<![a-z])(?:auth|pass|pwd|sig))`;
const value = String.raw`"[^"\n]{0,500}"|'[^'\n]{0,500}'|[^\s"',;&\]}]+`;

/** Each rule keeps its first group and hides the second. */
const rules: readonly RegExp[] = [
  // https://user:password@host, also with a slash in the password, and cut off before the `@`
  /(\b[a-z][a-z0-9+.-]{0,20}:\/\/(?!\[))([^\s/?#@"'`]{0,300}:(?!\d{1,5}(?:[/?#\s"'`,]|$))[^\s"'`]{0,300}(?=@)|[^\s/?#"'`]{0,300}(?=@))/gi,
  /(\b[a-z][a-z0-9+.-]{0,20}:\/\/(?!\[)[^\s/?#@:"'`]{0,300}:)(?!\d{1,5}(?:[/?#\s"'`,]|$))([^\s"'`@]{1,300})(?=[\s"'`]|$)/gi,
  // ?key=value&other=value, except for the parameters that the socket of pcsd-ruby has
  /([?&;](?!(?:umask|backlog)=)[^\s=&#"'`?]{1,80}=)([^\s&;#"'`]+)/g,
  // Authorization: Bearer …
  /(\b(?:proxy-)?authorization["']?\s{0,20}[:=]\s{0,20}["']?)((?:[a-z]{1,20}\s{1,9})?[^\s"'`]+)/gi,
  /(\b(?:set-)?cookie["']?\s{0,20}:\s{0,20}["']?)([^\n"'`]+)/gi,
  /(\bx-[\w-]{0,40}(?:key|token|auth|secret)["']?\s{0,20}:\s{0,20}["']?)([^\s"'`]+)/gi,
  /(\bbearer\s{1,9})((?=[^\s"'`]{0,300}\d)[^\s"'`]{8,})/gi,
  // --password=…, PGPASSWORD=…, "password": "…"
  new RegExp(String.raw`(${secretName}\s{0,20}=\s{0,20})(${value})`, 'gi'),
  new RegExp(String.raw`(["']${secretName}["']\s{0,20}:\s{0,20})(${value})`, 'gi'),
  // --password …, also as items of a YAML or JSON list
  new RegExp(
    String.raw`((?<![\w-])--?${secretName}["']?(?:\s{0,20},\s{0,20}|\s{0,20}\n\s{0,20}-\s{1,20}|\s{1,20}))((?!-)(?:${value}))`,
    'gi',
  ),
  // curl -u user:password; but a unit of journalctl -u may have colons in its name
  /((?<!\bjournalctl(?: -\w){0,3} )(?<![\w-])(?:-u|--user|--proxy-user)["']?(?:\s{0,20},\s{0,20}|\s{0,20}\n\s{0,20}-\s{1,20}|\s+|=)["']?[^\s:"'`]{1,300}:)([^\s"'`,\]]+)/g,
];

/**
 * Every text that a rule matches also matches this pattern. Most texts do not, so they skip the many rules, which are
 * slow to compile.
 */
const suspicious = /[="']|:\/\/|(?<![\w-])-|authorization|cookie|bearer|\bx-/i;

/**
 * Replaces secrets with `***`. It hides the password and the query values of a URL, `Authorization`, cookies, and the
 * values of names such as `--password` and `TOKEN=`. Applying it twice is safe.
 */
export function redact(text: string, mask: Mask = hidden): string {
  if (!suspicious.test(text)) return text;
  return rules.reduce(
    (redacted, rule) =>
      redacted.replace(rule, (whole: string, before: string, secret: string) =>
        secret === '' || secret.startsWith('***') ? whole : before + mask(secret),
      ),
    text,
  );
}

/** The one-letter options whose value is a secret, by the name of the program. `fence_` stands for all fence agents. */
const shortOptions: readonly (readonly [program: RegExp, options: readonly string[], onlyAttached?: boolean])[] = [
  [/^(mysql|mariadb)/, ['-p'], true],
  [/^(sshpass$|fence_)/, ['-p']],
  [/^ipmitool$/, ['-P']],
  [/^smbclient$/, ['-U']],
  [/^redis-cli$/, ['-a']],
  [/^ldap/, ['-w']],
  [/^snmp/, ['-c', '-A', '-X']],
];
const secretOption = new RegExp(String.raw`^--?${secretName}$`, 'i');
const header = /^(?:(?:proxy-)?authorization|(?:set-)?cookie|x-[\w-]*(?:key|token|auth|secret))\s*:\s*/i;

/**
 * Hides the secrets in the arguments of a command. It finds more than `redact`, because it knows the program and where
 * each argument ends.
 */
export function redactWords(words: readonly string[], mask: Mask = hidden): readonly string[] {
  const own = shortOptions.filter(([program]) =>
    words.some(word => program.test(word.slice(word.lastIndexOf('/') + 1))),
  );
  const attached = own.flatMap(([, options]) => options);
  const separate = own.flatMap(([, options, onlyAttached]) => (onlyAttached === true ? [] : options));
  const hideAfter = (start: string, word: string) => start + mask(word.slice(start.length));

  return words.map((word, i) => {
    const before = words[i - 1] ?? '';
    if (separate.includes(before) || (secretOption.test(before) && !word.startsWith('-'))) return mask(word);

    const option = attached.find(each => word.startsWith(each) && word !== each);
    if (option !== undefined) return hideAfter(option, word);

    const user = /^(-u|--user|--proxy-user)$/.test(before) ? /^[^:]*:(?=.)/.exec(word)?.[0] : undefined;
    const name = user ?? header.exec(word)?.[0];
    return name === undefined ? redact(word, mask) : hideAfter(name, word);
  });
}

/** Matches the password in a URL, even without a scheme or with characters that a URL does not allow. */
const userAndPassword = /(?<=[\w*]:)(?!\/\/)[^\s"'`]{1,300}(?=@[\w[])/g;
/**
 * These patterns split a list or a command line into words. The first takes a quoted text as one word, and the second
 * splits it too.
 */
const wordPatterns = [
  /(?<=")(?<![^\s,[]")[^"\n]{1,500}(?="(?:[\s,\]]|$))|(?<=')(?<![^\s,[]')[^'\n]{1,500}(?='(?:[\s,\]]|$))|(?!-\s)[^\s,"'`[\]{}]+/g,
  /(?!-\s)[^\s,"'`[\]{}]+/g,
];

/**
 * Hides the secrets in a piece of the prerequisites file, or in a message that quotes one. The piece may be a mistyped
 * command or URL.
 */
export function redactFileText(text: string, mask: Mask = hidden): string {
  return wordPatterns.reduce(
    (left, word) => {
      const words = redactWords(left.match(word) ?? [], mask).values();
      return left.replace(word, () => words.next().value ?? '');
    },
    redact(text, mask).replace(userAndPassword, mask),
  );
}

/** This many characters in a row count as a piece of an argument. A lower number would hide too many harmless words. */
const shortestPiece = 4;

/** Hides each word of `text` that is a word of `secrets`, or has a piece of one. It needs to know no option. */
export function withoutPiecesOf(secrets: readonly string[], text: string): string {
  const all = secrets.join('\n');
  const whole = new Set(all.match(/[\p{L}\p{N}]+/gu));
  const isSecret = (word: string): boolean => {
    for (let end = shortestPiece; end <= word.length; end++)
      if (all.includes(word.slice(end - shortestPiece, end))) return true;
    return word.split(/[^\p{L}\p{N}]+/u).some(part => whole.has(part));
  };
  return text.replace(/\S+/g, word => (isSecret(word) ? hidden(word) : word));
}

/**
 * Redacts the output of a command like any text. It also hides the secrets of the command's arguments wherever they
 * appear.
 */
export function redactOutput(text: string, words: readonly string[]): string {
  const secrets = new Set<string>();
  redactWords(words, secret => {
    // Hiding shorter secrets would damage too many harmless words.
    if (secret.length >= 4) secrets.add(secret);
    return secret;
  });
  return redact([...secrets].reduce((left, secret) => left.replaceAll(secret, hidden), text));
}
