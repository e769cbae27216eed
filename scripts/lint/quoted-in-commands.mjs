// A rule of ESLint: a value that muster fills into an advised command has to go through shellQuote, because an
// administrator pastes that command into a root shell.
import ts from 'typescript';
import { parseRemedySteps } from '../../src/lib/messages/remedy-steps.ts';

const fixed = ts.TypeFlags.StringLiteral | ts.TypeFlags.NumberLike | ts.TypeFlags.Undefined;
/** These sentences begin with the name of a program. */
const looksLikeCommand = /^(muster (init writes|skip was|status \()|(mount|ping) VALUE\dX$)/;
const markOf = index => `VALUE${index}X`;

/** Returns the values of a template that the parser of advice finds inside a command. */
function valuesInCommands({ quasis, expressions }) {
  const text = quasis.map(({ value, tail }, index) => value.cooked + (tail ? '' : markOf(index))).join('');
  const commands = parseRemedySteps(text)
    .flatMap(step => step.commands)
    .filter(command => !looksLikeCommand.test(command));
  return expressions.filter((_, index) => commands.some(command => command.includes(markOf(index))));
}

export const quotedInCommands = {
  meta: { messages: { unquoted: 'Quote this word of a command with shellQuote.' } },
  create(context) {
    const { sourceCode } = context;

    function isFixed(node) {
      const type = sourceCode.parserServices.getTypeAtLocation(node);
      return (type.isUnion() ? type.types : [type]).every(({ flags }) => flags & fixed);
    }

    function constantOf(node) {
      const reference = sourceCode.getScope(node).references.find(({ identifier }) => identifier === node);
      const [definition] = reference?.resolved?.defs ?? [];
      return definition?.parent?.kind === 'const' && definition.node.id.type === 'Identifier' && definition.node.init;
    }

    function isQuoted(node) {
      if (isFixed(node)) return true;
      if (node.type === 'TemplateLiteral') return node.expressions.every(isQuoted);
      if (node.type === 'ConditionalExpression') return isQuoted(node.consequent) && isQuoted(node.alternate);
      if (node.type === 'CallExpression') return /\bshell(Quote|Line)\b/.test(sourceCode.getText(node));
      const value = node.type === 'Identifier' && constantOf(node);
      return Boolean(value) && isQuoted(value);
    }

    return {
      TemplateLiteral(template) {
        if (template.expressions.length === 0 || template.parent.type === 'TaggedTemplateExpression') return;
        for (const node of valuesInCommands(template))
          if (!isQuoted(node)) context.report({ node, messageId: 'unquoted' });
      },
    };
  },
};
