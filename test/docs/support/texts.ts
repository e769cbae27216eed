/** The texts in the sources that people may get to read: string literals and templates of more than one word. */
import { readdirSync } from 'node:fs';
import * as ts from 'typescript/ast';
import { parseFiles, type ParsedFile } from '../../support/syntax-trees.ts';
import { root } from './pages.ts';

export interface Text {
  /** `src/commands/up/up.ts:35`. */
  readonly place: string;
  /** Of a template with `…` in the place of each value. */
  readonly text: string;
}

/** Of the whole product, but scripts, markup and what only virtual nodes say. */
export function textsOfSources(): Text[] {
  const files = readdirSync(`${root}src`, { recursive: true, encoding: 'utf8' });
  const paths = files
    .filter(file => file.endsWith('.ts') && !/^commands\/rehearse\/virtual\/|completion-|markup\.ts$/.test(file))
    .map(file => `src/${file}`);
  return parseFiles(paths).flatMap(textsOf);
}

function textsOf({ path, tree }: ParsedFile): Text[] {
  const found: Text[] = [];
  const visit = (node: ts.Node): void => {
    // Of a page of HTML what its reader sees.
    const text = textOf(node)?.replaceAll(/<\/?[a-z][^>]*>/g, ' ');
    if (text !== undefined && /[a-z]{2} [a-z(]/.test(text)) {
      const { line } = tree.getLineAndCharacterOfPosition(node.getStart());
      found.push({ place: `${path}:${line + 1}`, text });
    }
    node.forEachChild(visit);
  };
  visit(tree);
  return found;
}

function textOf(node: ts.Node): string | undefined {
  if (ts.isStringLiteralLikeNode(node)) return node.text;
  if (!ts.isTemplateExpression(node)) return undefined;
  return [node.head.text, ...node.templateSpans.map(({ literal }) => literal.text)].join('…');
}
