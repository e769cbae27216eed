/** Takes secrets out of texts before anybody reads them: what is printed ends up in journals, reports and tickets. */

type Mask = (secret: string) => string;

const hidden: Mask = () => '***';

/** Masks a secret with stars of the same length and keeps its line ends, so that no position in the text moves. */
export const maskKeepingLength: Mask = secret => secret.replace(/\S/gu, '*');

// Matches names that announce a secret, such as `PGPASSWORD` or `api-key`. Repetitions in these patterns have upper
// limits, so that no input makes matching take quadratic time.
const secretName = String.raw`[\w.-]{0,40}(?:passw(?:or)?d|passphrase|passwort|secret|token|credentials?|signature|api[-_]?key|access[-_]?key|secret[-_]?key|(?<![a-z])(?:auth|pass|pwd|sig))`;
const value = String.raw`"[^"\n]{0,500}"|'[^'\n]{0,500}'|[^\s"',;&\]}]+`;

/**
 * The regular expressions that find secrets. In each, group 1 is the text before the secret, which stays, and group 2
 * is the secret, which is masked.
 */
const rules: readonly RegExp[] = [
  // Matches the credentials in https://user:password@host, even if the password contains a slash or the text ends
  // before the `@`.
  /(\b[a-z][a-z0-9+.-]{0,20}:\/\/(?!\[))([^\s/?#@"'`]{0,300}:(?!\d{1,5}(?:[/?#\s"'`,]|$))[^\s"'`]{0,300}(?=@)|[^\s/?#"'`]{0,300}(?=@))/gi,
  /(\b[a-z][a-z0-9+.-]{0,20}:\/\/(?!\[)[^\s/?#@:"'`]{0,300}:)(?!\d{1,5}(?:[/?#\s"'`,]|$))([^\s"'`@]{1,300})(?=[\s"'`]|$)/gi,
  // Matches the values in a URL query (?key=value&other=value). `umask` and `backlog` stay visible, because they are
  // harmless options in the socket address of pcsd-ruby.
  /([?&;](?!(?:umask|backlog)=)[^\s=&#"'`?]{1,80}=)([^\s&;#"'`]+)/g,
  // Matches credentials in HTTP headers, as in `Authorization: Bearer …`.
  /(\b(?:proxy-)?authorization["']?\s{0,20}[:=]\s{0,20}["']?)((?:[a-z]{1,20}\s{1,9})?[^\s"'`]+)/gi,
  /(\b(?:set-)?cookie["']?\s{0,20}:\s{0,20}["']?)([^\n"'`]+)/gi,
  /(\bx-[\w-]{0,40}(?:key|token|auth|secret)["']?\s{0,20}:\s{0,20}["']?)([^\s"'`]+)/gi,
  /(\bbearer\s{1,9})((?=[^\s"'`]{0,300}\d)[^\s"'`]{8,})/gi,
  // Matches a value assigned to a name that announces a secret, as in --password=…, PGPASSWORD=… or "password": "…".
  new RegExp(String.raw`(${secretName}\s{0,20}=\s{0,20})(${value})`, 'gi'),
  new RegExp(String.raw`(["']${secretName}["']\s{0,20}:\s{0,20})(${value})`, 'gi'),
  // Matches the argument after an option such as --password, also if the two are items of a YAML or JSON list.
  new RegExp(
    String.raw`((?<![\w-])--?${secretName}["']?(?:\s{0,20},\s{0,20}|\s{0,20}\n\s{0,20}-\s{1,20}|\s{1,20}))((?!-)(?:${value}))`,
    'gi',
  ),
  // Matches the password in `curl -u user:password`. `journalctl -u` is exempt, because its argument is a unit name,
  // which may contain colons.
  /((?<!\bjournalctl(?: -\w){0,3} )(?<![\w-])(?:-u|--user|--proxy-user)["']?(?:\s{0,20},\s{0,20}|\s{0,20}\n\s{0,20}-\s{1,20}|\s+|=)["']?[^\s:"'`]{1,300}:)([^\s"'`,\]]+)/g,
];

/**
 * A cheap first test that matches every text in which `rules` could find a secret. Most texts do not match, so they
 * skip those regular expressions, which are slow to compile.
 */
const suspicious = /[="']|:\/\/|(?<![\w-])-|authorization|cookie|bearer|\bx-/i;

/**
 * Replaces secrets with `***`. It hides the password and the query values of a URL, `Authorization`, cookies, and the
 * values of names such as `--password` and `TOKEN=`. Text that is already redacted stays unchanged.
 */
export function redactSecrets(text: string, mask: Mask = hidden): string {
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
 * Hides the secrets in the arguments of a command. It finds more than `redactSecrets`, because it knows the program and
 * where each argument ends.
 */
export function redactArguments(words: readonly string[], mask: Mask = hidden): readonly string[] {
  const programOptions = shortOptions.filter(([program]) =>
    words.some(word => program.test(word.slice(word.lastIndexOf('/') + 1))),
  );
  const attached = programOptions.flatMap(([, options]) => options);
  const separate = programOptions.flatMap(([, options, onlyAttached]) => (onlyAttached === true ? [] : options));
  const hideAfter = (start: string, word: string) => start + mask(word.slice(start.length));

  return words.map((word, i) => {
    const before = words[i - 1] ?? '';
    if (separate.includes(before) || (secretOption.test(before) && !word.startsWith('-'))) return mask(word);

    const option = attached.find(prefix => word.startsWith(prefix) && word !== prefix);
    if (option !== undefined) return hideAfter(option, word);

    const user = /^(-u|--user|--proxy-user)$/.test(before) ? /^[^:]*:(?=.)/.exec(word)?.[0] : undefined;
    const name = user ?? header.exec(word)?.[0];
    return name === undefined ? redactSecrets(word, mask) : hideAfter(name, word);
  });
}

/** Matches the password in a URL, even without a scheme or with characters that a URL does not allow. */
const userAndPassword = /(?<=[\w*]:)(?!\/\/)[^\s"'`]{1,300}(?=@[\w[])/g;
/**
 * Two patterns that split a YAML list or a command line into words, to search each for secrets. The first takes a
 * quoted text as one word, and the second also splits inside quotes.
 */
const wordPatterns = [
  /(?<=")(?<![^\s,[]")[^"\n]{1,500}(?="(?:[\s,\]]|$))|(?<=')(?<![^\s,[]')[^'\n]{1,500}(?='(?:[\s,\]]|$))|(?!-\s)[^\s,"'`[\]{}]+/g,
  /(?!-\s)[^\s,"'`[\]{}]+/g,
];

/**
 * Hides the secrets in a piece of muster.yaml, or in a message that quotes one. The piece may be a mistyped command or
 * URL.
 */
export function redactConfigText(text: string, mask: Mask = hidden): string {
  return wordPatterns.reduce(
    (left, word) => {
      const words = redactArguments(left.match(word) ?? [], mask).values();
      return left.replace(word, () => words.next().value ?? '');
    },
    redactSecrets(text, mask).replace(userAndPassword, mask),
  );
}

/**
 * A word counts as leaking a secret if it shares this many consecutive characters with it. A lower number would hide
 * too many harmless words.
 */
const shortestPiece = 4;

/**
 * Masks each word of `text` that also occurs in `secrets`, or shares four consecutive characters with one. Unlike
 * `redactSecrets`, it does not rely on recognising options such as `--password`.
 */
export function redactPartsOfSecrets(secrets: readonly string[], text: string): string {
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
export function redactCommandOutput(text: string, words: readonly string[]): string {
  const secrets = new Set<string>();
  redactArguments(words, secret => {
    // Secrets of fewer than four characters are not searched for in the output, because they would match parts of too
    // many harmless words.
    if (secret.length >= 4) secrets.add(secret);
    return secret;
  });
  return redactSecrets([...secrets].reduce((left, secret) => left.replaceAll(secret, hidden), text));
}
