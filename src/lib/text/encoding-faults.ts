/**
 * Finds faults such as a byte order mark in corosync.conf, /etc/fstab and similar files. The file looks right in an
 * editor, but the program that reads it misreads it.
 */
import { shellQuote } from './shell-quote.ts';

interface Fault {
  /**
   * Finds a fault of encoding, such as a no-break space, in the file's text. The match must end with the faulty
   * character, because the suggested sed command replaces that one.
   */
  readonly pattern: RegExp;
  /** The description of the fault, such as `is not UTF-8`. It follows "line 3 of FILE" in the message. */
  readonly description: string;
  /** Returns the command that fixes `file`, which is quoted already. `bytes` are the bytes of the faulty character, escaped for sed. */
  readonly fixCommand: (file: string, bytes: string, line: number) => string;
}

const oddSpaces = '\u00a0\u2000-\u200b\u202f\u3000';
const recode = (from: string) => (file: string) =>
  `iconv -f ${from} -t UTF-8 ${file} >${file}.new && cat ${file}.new >${file} && rm ${file}.new`;
const withoutReturns = (file: string) => String.raw`sed -i 's/\r$//' ${file}`;

const utf16: Fault = { pattern: /\0/, description: 'is UTF-16', fixCommand: recode('UTF-16') };
const byteOrderMark: Fault = {
  pattern: /^\ufeff/,
  description: 'begins with an invisible byte order mark',
  fixCommand: (file, bytes) => `sed -i '1s/^${bytes}//' ${file}`,
};
const oldMac: Fault = {
  pattern: /^[^\r\n]*\r[^\n]*$/,
  description: 'ends with a carriage return alone, as on an old Mac',
  fixCommand: file => String.raw`sed -i 's/\r/\n/g' ${file}`,
};
const space: Fault = {
  pattern: new RegExp(`^[^#\\n]*?[${oddSpaces}]`, 'm'),
  description: 'has a character that only looks like a space',
  fixCommand: (file, bytes) => `sed -i 's/${bytes}/ /g' ${file}`,
};
const markdown: Fault = {
  pattern: /^[ \t]*```/m,
  description: 'is Markdown',
  fixCommand: file => `sed -i '/^[[:blank:]]*\`\`\`/d' ${file}`,
};
const curlyQuote: Fault = {
  pattern: /^[^#\n]*?=[\u201c-\u201e]/m,
  description: 'has a curly quote',
  fixCommand: (file, bytes) => `sed -i 's/${bytes}/"/g' ${file}`,
};
/**
 * Finds bytes that are not UTF-8, as in a file saved as Latin-1. Comment lines are skipped, because such bytes do no
 * harm there.
 */
const latin1: Fault = {
  pattern: /^(?![ \t]*[#;])[^\n]*?\ufffd/m,
  description: 'is not UTF-8',
  fixCommand: recode('ISO-8859-1'),
};
/**
 * Finds a Windows line end directly after the options or an earlier field of an fstab line, where it becomes part of
 * that field. After the numeric dump and pass fields, it does no harm.
 */
const returnAfterOptions: Fault = {
  pattern: /^[ \t]*[^#\s]\S*(?:[ \t]+\S+){1,3}[ \t]*\r$/m,
  description: 'ends with a carriage return',
  fixCommand: withoutReturns,
};
const returnAfterBackslash: Fault = {
  pattern: /^[^#\n]*?\\\r$/m,
  description: 'ends with a carriage return behind the backslash',
  fixCommand: withoutReturns,
};

/**
 * Finds `NAME=value # comment` in an environment file. A shell ignores the comment, but systemd reads it as part of the
 * value.
 */
const commentAfterValue: Fault = {
  pattern: /^[ \t]*\w+=(?:"[^"\n]*"|'[^'\n]*'|[^\s"'#]*)[ \t]+#/m,
  description: 'has a comment behind the value',
  fixCommand: (file, _, line) => String.raw`sed -i '${line}s/\(.*\)[[:blank:]]#.*/\1/' ${file}`,
};

interface Reader {
  readonly files: RegExp;
  readonly program: string;
  /**
   * The faults, such as a byte order mark, that make this program misread its file. muster reports the first one that
   * it finds.
   */
  readonly misreads: readonly Fault[];
  /** True if the program refuses to start when its file has one of the faults in `misreads`. */
  readonly refuses?: true;
}

/**
 * muster reads at most this many bytes of corosync.conf, /etc/fstab and similar files. The largest real ones have about
 * 10 KiB.
 */
const maxFileBytes = 1024 * 1024;

const commonFaults = [utf16, byteOrderMark, oldMac, space];

/**
 * Lists configuration files, the program that reads each, and the faults (such as a byte order mark) that make that
 * program misread it. The faults were observed with corosync 3.1.7 and 3.1.9, systemd 252 and 257, and glibc 2.36.
 * DRBD's come from reading its source.
 */
const readers: readonly Reader[] = [
  { files: /^\/etc\/corosync\//, program: 'corosync', misreads: [...commonFaults, markdown], refuses: true },
  { files: /^\/etc\/drbd\.d\//, program: 'drbdadm', misreads: [...commonFaults, markdown] },
  { files: /^\/etc\/fstab$/, program: 'systemd', misreads: [...commonFaults, latin1, returnAfterOptions] },
  {
    files: /^\/etc\/(default|sysconfig)\//,
    program: 'systemd',
    misreads: [...commonFaults, curlyQuote, latin1, returnAfterBackslash, commentAfterValue],
  },
  { files: /^\/etc\/hosts$/, program: 'the resolver', misreads: commonFaults },
];

interface EncodingFaultReport {
  readonly message: string;
  readonly remedy: string;
  readonly isRefused: boolean;
}

/**
 * Returns the first fault that makes a program misread `file`. `text` is the file decoded as UTF-8, so other encodings
 * show as U+FFFD and NUL.
 */
export function findEncodingFault(file: string, text: string): EncodingFaultReport | undefined {
  const reader = readers.find(({ files }) => files.test(file));
  if (!reader) return undefined;
  if (text.length >= maxFileBytes)
    return {
      message: `${file} is larger than 1 MiB, and muster reads only the beginning`,
      remedy: `this is probably the wrong file; see: head ${shellQuote(file)}`,
      isRefused: false,
    };

  for (const { pattern, description, fixCommand } of reader.misreads) {
    const found = pattern.exec(text);
    if (!found) continue;

    const upTo = text.slice(0, found.index + found[0].length);
    const line = pattern === oldMac.pattern ? 1 : upTo.split('\n').length;
    const bytes = Buffer.from(upTo.slice(-1)).toString('hex').toUpperCase().replace(/../g, '\\x$&');
    return {
      message: `line ${line} of ${file} ${description}, which ${reader.program} misreads`,
      remedy: `correct the file: ${fixCommand(shellQuote(file), bytes, line)}`,
      isRefused: reader.refuses === true,
    };
  }
  return undefined;
}

/**
 * Returns the text as its author sees it in an editor, without a byte order mark, false spaces and the like. Later
 * checks then do not report one encoding fault as many mistakes.
 */
export function repairEncodingFaults<Text extends string | undefined>(file: string, text: Text): Text | string {
  if (text === undefined || findEncodingFault(file, text) === undefined) return text;
  const letters = text.includes('\0') ? text.replace(/^\ufffd\ufffd|\0/g, '') : text;
  const lines = letters.includes('\n') ? letters : letters.replaceAll('\r', '\n');
  return lines.replace(/^\ufeff/, '').replace(new RegExp(`[${oddSpaces}]`, 'g'), ' ');
}
