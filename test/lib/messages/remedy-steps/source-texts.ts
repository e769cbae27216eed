/** Finds the texts in the source, and tells which of them are advice. */
import { globSync } from 'node:fs';
import { join } from 'node:path';
import * as ts from 'typescript/ast';
import { parseFiles } from '../../../support/syntax-trees.ts';

export interface SourceText {
  readonly place: string;
  /** What a template fills in stands here as `X`. */
  readonly text: string;
  readonly isAdvice: boolean;
}

const root = join(import.meta.dirname, '../../../..');
const adviceName = /remed|hint|advice|todo/i;
/** These take a reason, and then a hint. */
const observations = new Set(['unmet', 'broken', 'unknown']);

export function sourceTexts(): SourceText[] {
  return parseFiles(globSync('src/**/*.ts', { cwd: root })).flatMap(({ path, tree }) => {
    const found: SourceText[] = [];
    const visit = (node: ts.Node): void => {
      const text = textOf(node);
      if (text !== undefined) {
        const { line } = tree.getLineAndCharacterOfPosition(node.getStart());
        found.push({ place: `${path}:${line + 1}`, text, isAdvice: isAdvice(node) });
      }
      node.forEachChild(visit);
    };
    visit(tree);
    return found;
  });
}

function textOf(node: ts.Node): string | undefined {
  if (ts.isStringLiteralLikeNode(node)) return node.text;
  if (!ts.isTemplateExpression(node)) return undefined;
  const filled = [node.head.text, ...node.templateSpans.map(({ literal }) => literal.text)].join('\0');
  // What is filled in right after a word is a further clause, or nothing.
  return filled.replaceAll(/(?<=[a-z])\0/g, '').replaceAll('\0', 'X');
}

/** True if the text goes into a property, a variable or a function whose name says so. */
function isAdvice(node: ts.Node): boolean {
  const { parent } = node;
  if (ts.isSourceFile(parent)) return false;
  if (ts.isCallExpression(parent) && observations.has(parent.expression.getText())) return parent.arguments[1] === node;
  const isNamed =
    ts.isPropertyAssignment(parent) || ts.isVariableDeclaration(parent) || ts.isFunctionDeclaration(parent);
  if (isNamed) return adviceName.test(parent.name?.getText() ?? '');
  return isAdvice(parent);
}
