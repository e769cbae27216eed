/** Finds the values that a template fills into an advised command without shellQuote. */
import * as ts from 'typescript/ast';
import { TypeFlags, type Checker } from 'typescript/sync';
import { parseRemedySteps } from '../../../../src/lib/messages/remedy-steps.ts';

const fixedTypes = TypeFlags.StringLiteral | TypeFlags.NumberLike | TypeFlags.Undefined;
/** These sentences begin with the name of a program. */
const looksLikeCommand = /^(muster (init writes|skip was|status \()|(mount|ping) VALUE\dX$)/;
const markOf = (index: number): string => `VALUE${index}X`;

export function findUnquotedValues(file: ts.SourceFile, checker: Checker): ts.Expression[] {
  const found: ts.Expression[] = [];
  const visit = (node: ts.Node): void => {
    if (ts.isTemplateExpression(node) && !ts.isTaggedTemplateExpression(node.parent))
      found.push(...listValuesInCommands(node).filter(value => !isQuoted(value, checker)));
    node.forEachChild(visit);
  };
  visit(file);
  return found;
}

/** Returns the values of a template that the parser of advice finds inside a command. */
function listValuesInCommands({ head, templateSpans }: ts.TemplateExpression): ts.Expression[] {
  const text = head.text + templateSpans.map(({ literal }, index) => markOf(index) + literal.text).join('');
  const commands = parseRemedySteps(text)
    .flatMap(step => step.commands)
    .filter(command => !looksLikeCommand.test(command));
  return templateSpans
    .filter((_, index) => commands.some(command => command.includes(markOf(index))))
    .map(({ expression }) => expression);
}

function isQuoted(value: ts.Expression, checker: Checker): boolean {
  const areQuoted = (...parts: ts.Expression[]): boolean => parts.every(part => isQuoted(part, checker));
  if (ts.isCallExpression(value) && /\bshell(Quote|Line)\b/.test(value.getText())) return true;
  if (hasFixedType(value, checker)) return true;
  if (ts.isParenthesizedExpression(value)) return areQuoted(value.expression);
  if (ts.isTemplateExpression(value)) return areQuoted(...value.templateSpans.map(({ expression }) => expression));
  if (ts.isConditionalExpression(value)) return areQuoted(value.whenTrue, value.whenFalse);
  const constant = findValueOfConstant(value, checker);
  return constant !== undefined && areQuoted(constant);
}

function hasFixedType(value: ts.Expression, checker: Checker): boolean {
  const type = checker.getTypeAtLocation(value);
  return (type.isUnionType() ? type.getTypes() : [type]).every(({ flags }) => flags & fixedTypes);
}

function findValueOfConstant(value: ts.Expression, checker: Checker): ts.Expression | undefined {
  if (!ts.isIdentifier(value)) return undefined;
  const declaration = checker.getSymbolAtLocation(value)?.valueDeclaration?.resolve();
  if (declaration === undefined || !ts.isVariableDeclaration(declaration)) return undefined;
  const isConstant = (declaration.parent.flags & ts.NodeFlags.Const) !== 0;
  return isConstant ? declaration.initializer : undefined;
}
