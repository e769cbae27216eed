// @ts-check
import tseslint from 'typescript-eslint';
import { quotedInCommands } from './scripts/lint/quoted-in-commands.mjs';

const portsOnly = 'Only system/, run-process.ts and rehearse/virtual/ touch the real world: take it from the ports.';
const discardsErrors = 'This would hide a bug. Rethrow what you do not expect, or pass it to logError.';
const variableNamedOne = {
  selector:
    'Identifier[name="one"]:matches(.id, .param, .params, ArrayPattern > *, RestElement > *, AssignmentPattern > .left, ObjectPattern > * > .value)',
  message: 'Name this for what it holds, such as `unit` or `host`.',
};

export default tseslint.config(
  { ignores: ['dist', 'coverage', 'node_modules'] },
  ...tseslint.configs.strictTypeChecked,
  {
    languageOptions: {
      parserOptions: {
        projectService: { allowDefaultProject: ['scripts/*/*.mjs', '*.mjs', '.dependency-cruiser.mjs'] },
        tsconfigRootDir: import.meta.dirname,
      },
    },
    rules: {
      '@typescript-eslint/consistent-type-imports': 'error',
      '@typescript-eslint/switch-exhaustiveness-check': ['error', { considerDefaultExhaustiveForUnions: true }],
      '@typescript-eslint/restrict-template-expressions': ['error', { allowNumber: true, allowBoolean: true }],
      '@typescript-eslint/no-confusing-void-expression': ['error', { ignoreArrowShorthand: true }],
      eqeqeq: 'error',
      'max-lines': ['error', { max: 500, skipBlankLines: true, skipComments: true }],
      'max-params': ['error', 4],
    },
  },
  {
    files: ['src/**/*.ts'],
    ignores: [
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
  { files: ['src/**/*.ts', 'test/**/*.ts'], rules: { 'no-nested-ternary': 'error' } },
  // A variable is named for what it holds. The tests of the released interface stay as they were written.
  { ignores: ['test/interface/**'], rules: { 'no-restricted-syntax': ['error', variableNamedOne] } },
  // A switch counts as one path. A flat table may switch the rule off, and then says why.
  { files: ['src/**/*.ts'], rules: { complexity: ['error', { max: 15, variant: 'modified' }] } },
  {
    files: ['src/**/*.ts'],
    plugins: { muster: { rules: { 'quoted-in-commands': quotedInCommands } } },
    rules: { 'muster/quoted-in-commands': 'error' },
  },
  {
    files: ['src/**/*.ts'],
    rules: {
      'no-restricted-syntax': [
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
  // What needs types costs half a minute for src alone: the tests are left to the compiler there.
  { files: ['test/**', '**/*.mjs'], ...tseslint.configs.disableTypeChecked },
  {
    files: ['test/**/*.ts'],
    rules: {
      '@typescript-eslint/no-non-null-assertion': 'off',
      'max-lines': ['error', { max: 300, skipBlankLines: true, skipComments: true }],
    },
  },
);
