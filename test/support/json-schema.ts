import { Ajv, type ValidateFunction } from 'ajv';

/** Editors show the texts in these keywords, which JSON Schema itself does not have. */
const editorKeywords = ['enumDescriptions', 'errorMessage', 'patternErrorMessage'];

/** Returns a validator that accepts what an editor accepts. It throws if the schema is invalid or has an unknown keyword. */
export function compileSchema(schema: object): ValidateFunction {
  return new Ajv({ allErrors: true, keywords: editorKeywords, strictTypes: false }).compile(schema);
}
