export { draftAddress, fileSchema, jsonSchema, type JsonSchema } from '../../scripts/json-schema.ts';
