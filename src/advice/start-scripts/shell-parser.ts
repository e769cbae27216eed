/** Parses a shell script far enough to tell its commands from comments and text. It accepts any input. */

/** All words keep their quotes. */
export interface ParsedShellCommand {
  readonly type: 'command';
  readonly line: number;
  readonly words: readonly string[];
  /** The files to which the command redirects its output. */
  readonly outputs: readonly string[];
  /** True after `&&` or `||`. */
  readonly isConditional: boolean;
}

interface Branch {
  readonly patterns: readonly string[];
  readonly body: readonly ShellStatement[];
}

export type ShellStatement =
  | ParsedShellCommand
  | { readonly type: 'block' | 'background'; readonly body: readonly ShellStatement[] }
  | { readonly type: 'function'; readonly name: string; readonly body: readonly ShellStatement[] }
  | {
      readonly type: 'for';
      readonly name: string;
      readonly items: readonly string[];
      readonly body: readonly ShellStatement[];
    }
  | { readonly type: 'case'; readonly subject: string; readonly branches: readonly Branch[] };

interface Token {
  readonly text: string;
  readonly line: number;
  readonly isWord: boolean;
}

const maxNesting = 50;
const closers: Readonly<Record<string, string>> = { '"': '"', '`': '`', '(': ')', '$(': ')', '${': '}' };

/** Returns the index after the character, escape, quotation or substitution that begins at `start`. */
export function findEndOfShellWordPart(text: string, start: number, depth = 0): number {
  if (text[start] === '\\') return start + 2;
  if (text[start] === "'") return text.indexOf("'", start + 1) + 1 || text.length;
  const opener = text.slice(start, start + (text[start] === '$' ? 2 : 1));
  const closer = closers[opener];
  if (closer === undefined || depth > maxNesting) return start + 1;

  const special = opener === '"' ? '\\$`' : '\\$`"\'(';
  let index = start + opener.length;
  while (index < text.length && text[index] !== closer) {
    const isComment = closer === ')' && /\s#/.test(text.slice(index - 1, index + 1));
    if (isComment) index = text.indexOf('\n', index) + 1 || text.length;
    else index = special.includes(text.charAt(index)) ? findEndOfShellWordPart(text, index, depth + 1) : index + 1;
  }
  return index + 1;
}

function endOfWord(text: string, start: number): number {
  let index = start;
  const opensArray = () => text[index] === '(' && text[index - 1] === '=';
  while (/[^ \t\n;&|<>()]/.test(text.charAt(index)) || opensArray()) index = findEndOfShellWordPart(text, index);
  return index;
}

function endOfHereDocument(text: string, start: number, delimiter: string): number {
  for (const { 0: line, index } of text.slice(start).matchAll(/^.*\n?/gm))
    if (line.trim() === delimiter) return start + index + line.length;
  return text.length;
}

function tokenize(text: string, firstLine: number): Token[] {
  const blankOrOperator = /([ \t]+|\\\n|#.*|\(\([^()\n]*\)\))|&&|\|\||;;|<<[<-]?|[\d&]?[<>][>&|]?|[\n;&|()]/y;
  const tokens: Token[] = [];
  const delimiters: string[] = [];
  let line = firstLine;

  for (let start = 0; start < text.length;) {
    blankOrOperator.lastIndex = start;
    const match = blankOrOperator.exec(text);
    let end = match ? blankOrOperator.lastIndex : endOfWord(text, start);
    const token = { text: text.slice(start, end), line, isWord: !match };

    if (token.isWord && /^<<-?$/.test(tokens.at(-1)?.text ?? '')) delimiters.push(token.text.replaceAll(/['"\\]/g, ''));
    if (token.text === '\n')
      for (const delimiter of delimiters.splice(0)) end = endOfHereDocument(text, end, delimiter);
    if (match?.[1] === undefined) tokens.push(token);
    line += text.slice(start, end).split('\n').length - 1;
    start = end;
  }
  return tokens;
}

export function tokenizeShellWords(text: string): string[] {
  return tokenize(text, 1).flatMap(token => (token.isWord ? token.text : []));
}

export function parseShellScript(text: string, firstLine = 1): ShellStatement[] {
  return new Parser(tokenize(text, firstLine)).parseUntil([]);
}

/** Maps the word that opens a block to those that end it. */
const blockEnds = new Map([
  ['{', ['}']],
  ['(', [')']],
  ['do', ['done']],
  ['then', ['elif', 'else', 'fi']],
  ['else', ['fi']],
]);
const skippedKeywords = ['if', 'elif', 'fi', 'while', 'until', 'esac', '!'];

class Parser {
  readonly #tokens: readonly Token[];
  #index = 0;
  #depth = 0;

  constructor(tokens: readonly Token[]) {
    this.#tokens = tokens;
  }

  parseUntil(ends: readonly string[]): ShellStatement[] {
    const statements: ShellStatement[] = [];
    while (!this.#isAt(ends)) statements.push(...this.#parseNested());
    return statements;
  }

  #peek(offset = 0): string {
    return this.#tokens[this.#index + offset]?.text ?? '';
  }

  #isAt(ends: readonly string[]): boolean {
    return this.#peek() === '' || ends.includes(this.#peek());
  }

  #wordsUntil(...ends: string[]): string[] {
    const start = this.#index;
    while (!this.#isAt(ends)) this.#index++;
    return this.#tokens.slice(start, this.#index).flatMap(token => (token.isWord ? token.text : []));
  }

  #parseNested(): ShellStatement[] {
    if (++this.#depth > maxNesting) this.#index = this.#tokens.length;
    const statement = this.#parseStatement();
    this.#depth--;
    if (!statement) return [];
    return this.#peek() === '&' ? [{ type: 'background', body: [statement] }] : [statement];
  }

  #parseStatement(): ShellStatement | undefined {
    const token = this.#tokens[this.#index];
    const ends = blockEnds.get(this.#peek());
    if (ends) return this.#parseBlock(ends);
    if (!token || skippedKeywords.includes(token.text) || !(token.isWord || isRedirection(token))) {
      this.#index++;
      return undefined;
    }

    if (token.text === 'case') return this.#parseCase();
    if (token.text === 'function' || this.#peek(1) + this.#peek(2) === '()') return this.#parseFunction();
    if (token.text !== 'for') return this.#parseCommand(token.line);
    const [, name = '', keyword, ...items] = this.#wordsUntil('do');
    return { type: 'for', name, items: keyword === 'in' ? items : ['"$@"'], body: this.#parseNested() };
  }

  #parseBlock(ends: readonly string[]): ShellStatement {
    this.#index++;
    const body = this.parseUntil(ends);
    if (this.#peek() !== 'else') this.#index++;
    return { type: 'block', body };
  }

  #parseFunction(): ShellStatement {
    const name = this.#wordsUntil('(', '{').at(-1) ?? '';
    if (this.#peek(1) === ')') this.#index += 2;
    while (this.#peek() === '\n') this.#index++;
    return { type: 'function', name, body: this.#parseNested() };
  }

  #parseCase(): ShellStatement {
    const [, subject = ''] = this.#wordsUntil('in');
    const branches: Branch[] = [];
    while (!this.#isAt(['esac'])) {
      this.#index++;
      branches.push({ patterns: this.#wordsUntil(')', 'esac'), body: this.parseUntil([';;', 'esac']) });
    }
    this.#index++;
    return { type: 'case', subject, branches };
  }

  #parseCommand(line: number): ParsedShellCommand {
    let back = -1;
    while (this.#peek(back) === '\n') back--;
    const isConditional = ['&&', '||'].includes(this.#peek(back));
    const words = this.#peek() === '[[' ? this.#wordsUntil(']]') : [];
    const outputs: string[] = [];

    for (let token = this.#tokens[this.#index]; token; token = this.#tokens[++this.#index]) {
      if (token.isWord) words.push(token.text);
      else if (!isRedirection(token)) break;
      else if (this.#tokens[this.#index + 1]?.isWord) {
        this.#index++;
        if (token.text.endsWith('>')) outputs.push(this.#peek());
      }
    }
    return { type: 'command', line, words, outputs, isConditional };
  }
}

function isRedirection({ text, isWord }: Token): boolean {
  return !isWord && /[<>]/.test(text);
}
