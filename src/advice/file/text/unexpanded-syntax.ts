/** Recognises text that only a shell, systemd or a template engine would fill in or split. */
import { commandLineToArgv, composeHealthcheckToArgv } from '../../../lib/text/command-line.ts';
import { shellQuote } from '../../../lib/text/shell-quote.ts';

export interface UnexpandedShellSyntax {
  readonly what:
    | 'a pipe or redirection'
    | 'a variable'
    | 'a placeholder'
    | 'a whole command line in one item'
    | 'a script in several items'
    | 'a word of Compose'
    | 'several paths'
    | 'an address';
  readonly word: string;
  /** The command that does what the person meant, if it can be derived. */
  readonly meant?: readonly string[] | undefined;
}

const variable = /\$(?:\{[A-Za-z_][^}]{0,80}\}|\([^)]{1,80}\)|[A-Za-z_]\w*)|`[^`]{1,80}`/;
/** Other languages have a `$` too, as in `$metadata` or `${Status}`, but a shell's variables are in capitals. */
const shellVariable = /\$(?:\{[A-Z_][A-Z\d_]*\}|[A-Z_][A-Z\d_]{2,}\b)/;
/** The templates of Go, which `docker inspect` takes, begin with a dot or a keyword. */
const template = /\{\{ ?(?!end\b|else\b)[A-Za-z_][\w.]*(?: ?\|[^}]{1,80})? ?\}\}/;
const angles = /<[A-Za-z][\w -]{0,40}>/;
const specifier = /%[HhiIlmnNpuU](?![A-Za-z\d])/;

/** Looks at a path, a name, a URL, a header or a regular expression. */
export function findShellSyntaxInField(field: string, text: string): UnexpandedShellSyntax | undefined {
  if (field === 'contains') return /(?<!\\)\$[A-Za-z_]/.test(text) ? { what: 'a variable', word: text } : undefined;
  if (field === 'http') return findSyntaxInUrl(text);

  const isHeader = field === 'headers';
  if ((isHeader ? shellVariable : variable).test(text)) return { what: 'a variable', word: text };
  if ([template, angles, specifier].some(pattern => pattern.test(text))) return { what: 'a placeholder', word: text };
  if (isHeader || !text.startsWith('/')) return undefined;
  return /[ ,] ?\//.test(text) && text.includes(' ') ? { what: 'several paths', word: text } : undefined;
}

/** muster has encoded the URL by now. So only those encoded signs count that hardly anybody types. */
function findSyntaxInUrl(url: string): UnexpandedShellSyntax | undefined {
  const word = url.replaceAll('%7B', '{').replaceAll('%7D', '}').replaceAll('%20', ' ');
  if (shellVariable.test(word) || /\$\{\w+\}/.test(word) || new URL(url).host.includes('$'))
    return { what: 'a variable', word };
  const isPlaceholder = template.test(word) || specifier.test(word) || /\/%3C[\w-]+%3E(\/|$)/.test(word);
  return isPlaceholder ? { what: 'a placeholder', word } : undefined;
}

const stripFolder = (word: string): string => word.slice(word.lastIndexOf('/') + 1);
const shells = /^((ba|da|k|z|a)?sh|su|runuser|flock)$/;
/** These programs have a language or a format of their own, in which `$`, `%` and `<` mean something. */
const withLanguage =
  /^([gm]?awk|sed|[efz]?grep|pgrep|perl|python[\d.]*|ruby|node|[jy]q|psql|mysql|mariadb|sqlite3|expr|tr|printf|date|stat|find|xmllint|cibadmin|dpkg(-query)?|rpm|git|envsubst|systemd-(run|escape))$/;
const operator = /^(\|\|?|\|&|&&?|;|[12&]?>>?|<|[12]?>&[12]|[12&]?>>? ?\/\S+|< ?\/[^\s>]+)$/;

export function findShellSyntaxInCommand(argv: readonly string[]): UnexpandedShellSyntax | undefined {
  const [program = ''] = argv;
  if (/^CMD(-SHELL)?$/.test(program))
    return { what: 'a word of Compose', word: program, meant: composeHealthcheckToArgv(argv) };
  return findUnsplitLine(argv) ?? findSplitScript(argv) ?? findOperator(argv) ?? findUnexpandedArgument(argv);
}

function findUnsplitLine(argv: readonly string[]): UnexpandedShellSyntax | undefined {
  const [program = '', second = ''] = argv;
  const what = 'a whole command line in one item';
  if (/\s|^\w+=/.test(program))
    return {
      what,
      word: program,
      meant: commandLineToArgv([program, ...argv.slice(1).map(quoteKeepingVariables)].join(' ')),
    };

  const takesNoText = /^(systemctl|test|mountpoint|ping|ip|nc|pcs|drbdadm|getent)$/.test(stripFolder(program));
  const isLine = /^--?[\w-]+ \S/.test(second) || (takesNoText && /^[\w-]+ \S/.test(second));
  if (argv.length !== 2 || !isLine) return undefined;
  return { what, word: second, meant: commandLineToArgv(`${shellQuote(program)} ${second}`) };
}

/** `[sh, -c, test, -e, /a]` runs `test` without arguments. */
function findSplitScript([program = '', option = '', script = '', ...rest]: readonly string[]):
  | UnexpandedShellSyntax
  | undefined {
  if (
    !/^(ba|da|k|z|a)?sh$/.test(stripFolder(program)) ||
    option !== '-c' ||
    !/^[\w./-]+$/.test(script) ||
    rest.length === 0
  )
    return undefined;
  return { what: 'a script in several items', word: script, meant: [program, option, joinForShell([script, ...rest])] };
}

/** ssh joins its arguments and gives them to a shell on the other host. */
function dropRemoteArguments(argv: readonly string[]): readonly string[] {
  const remote = argv.findIndex(word => stripFolder(word) === 'ssh');
  return remote === -1 ? argv : argv.slice(0, remote);
}

function findOperator(argv: readonly string[]): UnexpandedShellSyntax | undefined {
  const at = dropRemoteArguments(argv).findIndex((_, index) => isOperator(argv, index));
  if (at === -1) return undefined;
  const line = argv.map((word, index) => (isOperator(argv, index) ? word : quoteKeepingVariables(word))).join(' ');
  return { what: 'a pipe or redirection', word: argv[at] ?? '', meant: ['sh', '-c', line] };
}

function isOperator(argv: readonly string[], index: number): boolean {
  const word = argv[index] ?? '';
  if (!operator.test(word)) return false;

  const before = argv.slice(0, index).map(stripFolder);
  const follows = (pattern: RegExp) => before.some(argument => pattern.test(argument));
  if (follows(/^(expr|tr)$/) || (word === ';' && follows(/^find$/))) return false;
  if (/^[<>]$/.test(word) && follows(/^(test|\[|dpkg)$/)) return argv[index + 1] === '/dev/null';
  // The sign may be a separator, as in `cut -d "|"`, or the pattern of grep.
  const last = before.at(-1) ?? '';
  if (follows(/^([gm]?awk|cut|sort|psql|column|paste|join)$/) && /^(-[Fdts]|--delimiter|--\w*-?separator)$/.test(last))
    return false;
  return !/^[efz]?grep$/.test(before.findLast(argument => !argument.startsWith('-')) ?? '');
}

/** Finds a variable or a placeholder in an argument that no shell reads. */
function findUnexpandedArgument(argv: readonly string[]): UnexpandedShellSyntax | undefined {
  const own = dropRemoteArguments(argv);
  const shell = own.findIndex(word => shells.test(stripFolder(word)));
  const script =
    shell === -1 ? -1 : own.findIndex((word, index) => index > shell && /^(-[a-z]*c|--command)$/.test(word));
  const interpreter = own.findIndex(word => withLanguage.test(stripFolder(word)));

  for (const [index, word] of own.entries()) {
    const isScript = script !== -1 && index === script + 1;
    const isFormat =
      /^--?\w*(format|fmt|printf|template)/.test(own[index - 1] ?? '') || /^--?\w*(format|fmt)=/.test(word);
    const what = classifyArgument(word, {
      isScript,
      isForeign: isFormat || (interpreter !== -1 && index > interpreter),
    });
    if (what === undefined) continue;
    const needsOnlyShell = what === 'a variable' && argv.every(argument => !/\$\{?(?!HOME\b|PATH\b)\w/.test(argument));
    return { what, word, meant: needsOnlyShell ? ['sh', '-c', joinForShell(argv)] : undefined };
  }
  return undefined;
}

function classifyArgument(
  word: string,
  { isScript, isForeign }: { isScript: boolean; isForeign: boolean },
): UnexpandedShellSyntax['what'] | undefined {
  if (template.test(word) && !word.includes('{{.')) return 'a placeholder';
  if (isScript) return undefined;
  if (word.startsWith('~/') || (word === '~' && !isForeign)) return 'a variable';

  // Amid spaces, quotes or brackets, the sign belongs to a script or a query.
  const standsAlone = (pattern: RegExp) =>
    pattern.test(word) && /^[\w./:@=,-]*$/.test(word.replaceAll(new RegExp(pattern, 'g'), ''));
  // A `$` in the middle of a word is likely part of a password.
  const isDoubtful = isForeign || word.includes('://') || /[A-Za-z\d]\$\w/.test(word);
  if (standsAlone(isDoubtful ? shellVariable : variable)) return 'a variable';
  if (isForeign && !/^\/\w+\//.test(word)) return undefined;
  return standsAlone(angles) || standsAlone(specifier) ? 'a placeholder' : undefined;
}

const joinForShell = (argv: readonly string[]): string =>
  argv.map(word => (operator.test(word) ? word : quoteKeepingVariables(word))).join(' ');

/** Quotes a word so that a shell still fills in its variables. */
function quoteKeepingVariables(word: string): string {
  if (word === '~' || word.startsWith('~/')) return `"$HOME${word.slice(1)}"`;
  const isFilledIn = (shellVariable.test(word) || word.includes('$(')) && !/["\\]/.test(word);
  return isFilledIn ? `"${word}"` : shellQuote(word);
}
