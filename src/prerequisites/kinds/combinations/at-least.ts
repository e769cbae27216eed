/** `atLeast: { count: N, of: [CHECKS] }` is met when that many of its parts are met. */
import * as z from 'zod/mini';
import { annotateSchema } from '../../../lib/zod-helpers.ts';
import type { PrerequisiteKind } from '../../condition.ts';
import {
  combineConditions,
  joinFirstFew,
  judgeAtLeastMet,
  nestedConditionListSchema,
  type CombinationSettings,
} from '../../shared/combine-parts.ts';
import { addCrossFieldRules, transformSchema } from '../../shared/fields.ts';

const badAtLeast = 'must say how many of which, such as `{ count: 2, of: [{ link: eth0 }, { link: eth1 }] }`';

const fields = z.strictObject(
  {
    count: annotateSchema(z.int().check(z.gte(1)), { description: 'how many parts', examples: [2] }),
    of: annotateSchema(nestedConditionListSchema, { description: 'kinds, each with its own fields' }),
  },
  { error: issue => (issue.code === 'invalid_type' ? badAtLeast : undefined) },
);

const validatedFields = addCrossFieldRules(fields, ({ count, of }, refuse) => {
  if (count > of.length) refuse('count', `more than there are parts in \`of\`: there are ${of.length}`);
});

export const atLeastKind: PrerequisiteKind<CombinationSettings & { readonly count: number }> = {
  key: 'atLeast',
  metWhen: 'at least `count` of the parts in `of` are met',
  polled: 'as-parts',
  parts: { path: ['atLeast', 'of'], form: 'list' },
  schema: transformSchema(z.strictObject({ atLeast: validatedFields }), ({ atLeast: { count, of } }) => ({
    count,
    parts: of,
  })),
  describe: ({ count, parts }, describePart) => `at least ${count} of (${joinFirstFew(parts.map(describePart), ', ')})`,
  condition: ({ count, parts }, { clock }, _polling, createPart) =>
    combineConditions(parts.map(createPart), observations => judgeAtLeastMet(count, observations), clock),
};
