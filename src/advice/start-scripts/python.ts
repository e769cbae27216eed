/**
 * Rewrites the calls, assignments, loops and functions of a Python script as shell, line for line. One reader can then
 * follow both languages.
 */

const tokenPattern =
  /#.*|[rbfu]{0,2}(?:"""[^]*?"""|'''[^]*?'''|"(?:\\.|[^"\\\n])*"?|'(?:\\.|[^'\\\n])*'?)|[\w.]+|[=!<>]=|\\\n|\n[ \t]*|\S/gi;
const runsCommand = /^(?:\w+\.)?(system|[pP]open|run|call|check_call|check_output|getoutput|getstatusoutput)$/;
const changesNothing =
  /^(if|elif|while|not|and|or|in|return|except|print|range|len|int|str|exit|sleep)$|^(time|sys|os\.path|socket|syslog|log\w*)\.|\.(split|format|strip|decode|close|connect|connect_ex|settimeout)$/;
/** Longer statements are data. */
const maxTokens = 200;

interface LogicalLine {
  readonly indent: number;
  readonly tokens: string[];
  lineBreaks: number;
}

export function translatePythonToShell(text: string): string {
  const lines = logicalLines(text);
  const functions = new Set(lines.flatMap(({ tokens }) => (tokens[0] === 'def' ? tokens.slice(1, 2) : [])));
  const open: { readonly indent: number; readonly end: string }[] = [];
  let shell = '';

  for (const { indent, tokens, lineBreaks } of lines) {
    while (tokens.length > 0 && indent <= (open.at(-1)?.indent ?? -1)) shell += open.pop()?.end ?? '';
    if (tokens[0] === 'def') open.push({ indent, end: '}; ' });
    if (tokens[0] === 'for') open.push({ indent, end: 'done; ' });
    shell += translate(tokens.slice(0, maxTokens), functions) + '\n'.repeat(lineBreaks);
  }
  return shell;
}

function countNesting(token: string): number {
  return Number('([{'.includes(token)) - Number(')]}'.includes(token));
}

function logicalLines(text: string): LogicalLine[] {
  let line: LogicalLine = { indent: 0, tokens: [], lineBreaks: 0 };
  const lines = [line];
  let depth = 0;
  for (const [token] of text.matchAll(tokenPattern)) {
    line.lineBreaks += token.split('\n').length - 1;
    depth += countNesting(token);
    if (!/^[#\\\n]/.test(token)) line.tokens.push(token);
    if (!token.startsWith('\n') || depth > 0) continue;
    line = { indent: token.length - 1, tokens: [], lineBreaks: 0 };
    lines.push(line);
  }
  return lines;
}

function translate(tokens: readonly string[], functions: ReadonlySet<string>): string {
  const [first = '', second = ''] = tokens;
  if (first === 'def') {
    const parameters = splitArguments(tokens.slice(3))
      .filter(([name]) => name !== 'self')
      .map(([name = '', rest = ''], index) => (name === '*' ? `${rest}="$*"` : `${name}="$${index + 1}"`));
    return `${second}() { ${parameters.join(' ')}`;
  }

  const calls = tokens.flatMap((name, index) => {
    if (tokens[index + 1] !== '(' || !/^[\w.]+$/.test(name)) return [];
    const values = splitArguments(tokens.slice(index + 2)).map(argument => `"${translateExpression(argument)}"`);
    const ownName = name.replace(/^(?!subprocess\.|os\.).*\./, '');
    if (functions.has(ownName)) return `${ownName} ${values.join(' ')}`;
    if (runsCommand.test(name)) return `eval ${values[0] ?? ''}`;
    return changesNothing.test(name) ? [] : `python:${name}`;
  });
  if (first === 'for')
    return `_="${translateExpression(tokens.slice(3, tokens.indexOf(':')))}"; for ${second} in $_; do ${calls.join('; ')}`;
  const isAssignment = ['=', ':'].includes(second) && tokens.includes('=');
  if (isAssignment) calls.push(`${first}="${translateExpression(tokens.slice(tokens.indexOf('=')))}"`);
  return calls.join('; ');
}

/** Splits the tokens after an opening bracket at their commas, up to the closing bracket. */
function splitArguments(tokens: readonly string[]): string[][] {
  const all: string[][] = [[]];
  let depth = 0;
  for (const token of tokens) {
    depth += countNesting(token);
    if (depth < 0) break;
    if (token === ',' && depth === 0) all.push([]);
    else all.at(-1)?.push(token);
  }
  return all.filter(argument => argument.length > 0);
}

/** Joins the strings and variables of an expression, and fills them into each `%s` and `{}`. */
function translateExpression(tokens: readonly string[]): string {
  const placeholder = /%s|\{\d?\}/;
  const isArgv = tokens[0] === '[';
  let text = '';
  for (const [index, token] of tokens.entries()) {
    const value = translateToken(token, tokens[index + 1] === '(');
    if (value === undefined) continue;
    // No shell reads the items of a list, unless one follows `sh -c`.
    const word = isArgv && /[\s;&|]/.test(value) ? `'${value.replaceAll("'", '')}'` : value;
    text = placeholder.test(text) ? text.replace(placeholder, () => word) : `${text} ${word}`;
  }
  return text.trim().replaceAll(' .service', '.service');
}

function translateToken(token: string, isCalled: boolean): string | undefined {
  const string = /^\w*("""|'''|"|')(.*)\1$/s.exec(token)?.[2];
  if (string !== undefined)
    return string
      .replaceAll(/["`$\\]/g, '\\$&')
      .replaceAll('\n', ';')
      .replaceAll(/\{[a-z_]\w*\}/gi, '$$$&');
  const name = (isCalled ? /^(?!shlex)(\w+)\.(?:split|format)$/ : /^([a-z_]\w*)$/i).exec(token)?.[1];
  return name && `\${${name}}`;
}
