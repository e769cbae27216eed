/**
 * The debug log, which MUSTER_DEBUG=1 switches on. It is no port, because every `catch` needs it and nothing that muster
 * decides depends on it.
 */
import { redactSecrets } from './text/redact.ts';
import { replaceControlCharacters } from './text/terminal-text.ts';

interface DebugOutput {
  readonly write: (line: string) => void;
  /** Milliseconds on a monotonic clock. */
  readonly now: () => number;
}

const maxLineLength = 2000;
const maxFrames = 6;
let output: DebugOutput | undefined;

export function setDebugOutput(next: DebugOutput | undefined): void {
  output = next;
}

export function isDebugLogOn(): boolean {
  return output !== undefined;
}

/** Takes a function, so that a log that is off costs no text. */
export function logDebug(message: () => string): void {
  output?.write(replaceControlCharacters(redactSecrets(message()).slice(0, maxLineLength)));
}

/** Returns a function that logs the result of an operation, with the time since this call. */
export function startDebugTimer(operation: () => string): (result: string) => void {
  if (output === undefined) return () => undefined;
  const { now } = output;
  const startedAt = now();
  return result => logDebug(() => `${operation()}: ${result} after ${(now() - startedAt).toFixed(1)} ms`);
}

/** Handles an error that muster can go on without. A wait that muster itself has cancelled is no error. */
export function logError(error: unknown): undefined {
  const isCancellation = error instanceof Error && error.name === 'AbortError';
  if (!isCancellation) logDebug(() => `went on after ${describeError(error)}`);
  return undefined;
}

/** Returns a handler for `catch` that logs the error and continues with `fallback`. */
export function logErrorAndUse<Value>(fallback: Value): (error: unknown) => Value {
  return error => {
    logError(error);
    return fallback;
  };
}

function describeError(error: unknown): string {
  if (!(error instanceof Error)) return `a thrown ${typeof error}`;
  const code = 'code' in error && typeof error.code === 'string' ? error.code : '';
  const message = mayQuoteInput(error, code) ? code || '(its text is hidden)' : error.message;
  return [`${error.name}: ${message}`, ...extractStackFrames(error)].join(' | ');
}

/** Parsers, libraries and Node's checks of arguments quote their input, which may come from a private file. */
function mayQuoteInput(error: Error, code: string): boolean {
  if (error.name === 'SystemdError') return false;
  const isPlain = [Error, TypeError, RangeError, ReferenceError].some(type => error.constructor === type);
  return !isPlain || code.startsWith('ERR_');
}

/** The stack begins with the message, whose lines could look like frames. */
function extractStackFrames({ stack = '', message }: Error): string[] {
  const start = stack.indexOf(message);
  if (start < 0) return [];
  return (stack.slice(start + message.length).match(/(?<=^ {4})at .*/gm) ?? []).slice(0, maxFrames);
}
