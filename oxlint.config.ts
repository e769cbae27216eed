import { defineConfig } from 'oxlint';

const portsOnly = 'Only system/, run-process.ts and rehearse/virtual/ touch the real world: take it from the ports.';
const discardsErrors = 'This would hide a bug. Rethrow what you do not expect, or pass it to logError.';
const variableNamedOne = {
  selector:
    'Identifier[name="one"]:matches(.id, .param, .params, ArrayPattern > *, RestElement > *, AssignmentPattern > .left, ObjectPattern > * > .value)',
  message: 'Name this for what it holds, such as `unit` or `host`.',
};

function asErrors(rules: readonly string[]): Record<string, 'error'> {
  return Object.fromEntries(rules.map(rule => [rule, 'error']));
}

export default defineConfig({
  ignorePatterns: ['dist', 'coverage', 'node_modules'],
  plugins: ['typescript'],
  jsPlugins: [{ name: 'eslint-js', specifier: 'oxlint-plugin-eslint' }],
  categories: { correctness: 'error' },
  rules: {
    ...asErrors([
      'eqeqeq',
      'no-array-constructor',
      'no-useless-constructor',
      'no-var',
      'prefer-const',
      'prefer-rest-params',
      'prefer-spread',
      'typescript/consistent-type-imports',
      'typescript/no-deprecated',
      'typescript/no-dynamic-delete',
      'typescript/no-empty-object-type',
      'typescript/no-explicit-any',
      'typescript/no-extraneous-class',
      'typescript/no-generated-empty-object-type',
      'typescript/no-invalid-void-type',
      'typescript/no-misused-promises',
      'typescript/no-mixed-enums',
      'typescript/no-namespace',
      'typescript/no-non-null-asserted-nullish-coalescing',
      'typescript/no-non-null-assertion',
      'typescript/no-require-imports',
      'typescript/no-unnecessary-boolean-literal-compare',
      'typescript/no-unnecessary-condition',
      'typescript/no-unnecessary-template-expression',
      'typescript/no-unnecessary-type-arguments',
      'typescript/no-unnecessary-type-assertion',
      'typescript/no-unnecessary-type-constraint',
      'typescript/no-unnecessary-type-conversion',
      'typescript/no-unnecessary-type-parameters',
      'typescript/no-unsafe-argument',
      'typescript/no-unsafe-assignment',
      'typescript/no-unsafe-call',
      'typescript/no-unsafe-class-instance-assignment',
      'typescript/no-unsafe-enum-assignment',
      'typescript/no-unsafe-enum-comparison',
      'typescript/no-unsafe-function-type',
      'typescript/no-unsafe-member-access',
      'typescript/no-unsafe-return',
      'typescript/only-throw-error',
      'typescript/prefer-literal-enum-member',
      'typescript/prefer-promise-reject-errors',
      'typescript/prefer-reduce-type-parameter',
      'typescript/prefer-return-this-type',
      'typescript/related-getter-setter-pairs',
      'typescript/require-await',
      'typescript/unified-signatures',
      'typescript/use-unknown-in-catch-callback-variable',
    ]),
    // Tests and messages match control characters on purpose.
    'no-control-regex': 'off',
    'max-lines': ['error', { max: 500, skipBlankLines: true, skipComments: true }],
    'max-params': ['error', 4],
    'eslint-js/no-restricted-syntax': ['error', variableNamedOne],
    'typescript/ban-ts-comment': ['error', { minimumDescriptionLength: 10 }],
    'typescript/no-confusing-void-expression': ['error', { ignoreArrowShorthand: true }],
    'typescript/restrict-plus-operands': [
      'error',
      { allowAny: false, allowBoolean: false, allowNullish: false, allowNumberAndString: false, allowRegExp: false },
    ],
    'typescript/restrict-template-expressions': ['error', { allowNumber: true, allowBoolean: true }],
    'typescript/return-await': ['error', 'error-handling-correctness-only'],
    'typescript/switch-exhaustiveness-check': ['error', { considerDefaultExhaustiveForUnions: true }],
  },
  overrides: [
    {
      files: ['src/**/*.ts'],
      excludeFiles: [
        'src/cli/run-process.ts',
        'src/system/host/**',
        'src/system/systemd/**',
        'src/commands/rehearse/virtual/**',
        'src/lib/iso-time.ts',
        'src/commands/install/embedded/**',
      ],
      rules: {
        'no-restricted-globals': [
          'error',
          ...['process', 'console', 'setTimeout', 'setInterval', 'setImmediate', 'fetch', 'performance', 'Date'].map(
            name => ({ name, message: portsOnly }),
          ),
        ],
        'no-restricted-imports': [
          'error',
          {
            patterns: [
              {
                regex:
                  '^(node:(fs|net|http|https|child_process|dns|timers|os|dgram|tls|worker_threads|process)|execa|dbus-next)',
                message: portsOnly,
              },
            ],
          },
        ],
        'no-restricted-properties': [
          'error',
          { object: 'AbortSignal', property: 'timeout', message: 'Deadlines run on the injected clock.' },
          { object: 'Math', property: 'random', message: 'Randomness comes from the ports.' },
        ],
      },
    },
    {
      files: ['src/**/*.ts'],
      rules: {
        // A switch counts as one path. A flat table may switch the rule off, and then says why.
        complexity: ['error', { max: 15, variant: 'modified' }],
        'no-nested-ternary': 'error',
        'eslint-js/no-restricted-syntax': [
          'error',
          variableNamedOne,
          ...[
            'CatchClause[param=null]',
            'CallExpression[callee.property.name="catch"] > :function[params.length=0]',
            'CallExpression[callee.property.name="then"] > :function[params.length=0]:nth-child(2)',
            'MemberExpression[property.name="allSettled"]',
          ].map(selector => ({ selector, message: discardsErrors })),
        ],
      },
    },
    {
      files: ['test/**/*.ts'],
      rules: {
        'max-lines': ['error', { max: 300, skipBlankLines: true, skipComments: true }],
        'no-nested-ternary': 'error',
        // vitest needs the empty pattern for a fixture that uses no other.
        'no-empty-pattern': ['error', { allowObjectPatternsAsParameters: true }],
        'typescript/no-non-null-assertion': 'off',
      },
    },
    // The tests of the released interface stay as they were written.
    { files: ['test/interface/**'], rules: { 'eslint-js/no-restricted-syntax': 'off' } },
  ],
});
