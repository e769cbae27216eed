/** All faults of a file in it at once, each behind a switch, so that the source is loaded once for all of them. */
import * as ts from 'typescript/ast';
import { locateFault, type Fault, type Place } from './faults.ts';
import { switchName } from './switch-on.ts';

interface Body extends Place {
  readonly isBlock: boolean;
  readonly faults: Fault[];
}

export interface Switched {
  readonly text: string;
  /** Those that are in no function: what they change is made as the file is loaded. */
  readonly apart: readonly Fault[];
}

/** Each function that has a fault gets a second body, with the fault, beside its own. */
export function insertFaultSwitches(tree: ts.SourceFile, faults: readonly Fault[]): Switched {
  const source = tree.text;
  const bodies = functionBodies(tree);
  const apart = faults.filter(fault => {
    const place = locateFault(fault, source);
    // The last one is the innermost: they come in the order in which they begin.
    const body = bodies.findLast(candidate => candidate.start <= place.start && place.end <= candidate.end);
    body?.faults.push(fault);
    return body === undefined;
  });
  const seeded = bodies.filter(body => body.faults.length > 0);
  return { text: render(source, { start: 0, end: source.length }, seeded), apart };
}

function functionBodies(tree: ts.SourceFile): Body[] {
  const bodies: Body[] = [];
  const visit = (node: ts.Node): void => {
    const body = ts.isFunctionLike(node) && 'body' in node ? (node.body as ts.Node | undefined) : undefined;
    if (body) {
      const isBlock = ts.isBlock(body);
      const start = body.getStart();
      bodies.push(
        isBlock
          ? { start: start + 1, end: body.end - 1, isBlock, faults: [] }
          : { start, end: body.end, isBlock, faults: [] },
      );
    }
    node.forEachChild(visit);
  };
  visit(tree);
  return bodies.sort((a, b) => a.start - b.start);
}

function render(source: string, { start, end }: Place, bodies: readonly Body[]): string {
  const [first] = bodies;
  if (first === undefined) return source.slice(start, end);
  const inside = bodies.filter(body => body !== first && body.end <= first.end);
  const behind = bodies.filter(body => body.start >= first.end);
  const own = render(source, first, inside);
  const rest = render(source, { start: first.end, end }, behind);
  return (
    source.slice(start, first.start) +
    first.faults.reduce((text, fault) => either(source, first, fault, text), own) +
    rest
  );
}

function either(source: string, body: Body, fault: Fault, otherwise: string): string {
  const { start, end } = locateFault(fault, source);
  const text = source.slice(body.start, start) + fault.becomes + source.slice(end, body.end);
  const isOn = `globalThis.${switchName} === '${fault.name}'`;
  return body.isBlock ? `if (${isOn}) {${text}\n} else {${otherwise}\n}` : `(${isOn} ? (${text}) : (${otherwise}))`;
}
