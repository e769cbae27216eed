/**
 * The architecture as rules: data flows config > kinds > engine > report, and each package has one importer.
 * Run by `npm run check`.
 */
/** The layers that a start needs, from the bottom up. */
const core = [
  'lib',
  'messages',
  '(ports|systemd)',
  'cluster',
  'outlook',
  'kinds',
  'config',
  'services',
  'gate',
  'engine',
  'report',
];
/** The core imports none of these. Where a run uses one, `cli` hands it in. */
const beside = ['diagnose', 'checks', 'status', 'pictures', 'setup', 'rehearsal', 'control'];
const entries = ['run-process', 'main', 'executable'];
const layers = [...core, ...beside, 'cli', ...entries];
const mayNotImport = (from, to, reason) => ({
  name: `${from.join('-')}-imports-no-${to.join('-')}`,
  comment: reason,
  severity: 'error',
  from: { path: `^src/(${from.join('|')})(/|\\.ts)` },
  to: { path: `^src/(${to.join('|')})(/|\\.ts)` },
});
const above = layers
  .slice(0, -1)
  .map((layer, i) =>
    mayNotImport([layer], layers.slice(i + 1), 'Data flows one way: a layer knows only the layers below it.'),
  );

export default {
  forbidden: [
    { name: 'no-cycles', severity: 'error', from: {}, to: { circular: true } },
    ...above,
    mayNotImport([...core, ...beside, 'cli'], ['host'], 'Real ports are put in by run-process.ts.'),
    mayNotImport(
      ['host'],
      ['report', ...beside, 'cli', ...entries],
      'Adapters serve the engine and know nothing of who asks.',
    ),
    {
      name: 'one-importer-of-dbus',
      severity: 'error',
      from: { path: '^src', pathNot: '^src/systemd/dbus-connection\\.ts$' },
      to: { path: 'node_modules/(dbus-next|@jellybrick)' },
    },
    {
      name: 'one-importer-of-execa',
      severity: 'error',
      from: { path: '^src', pathNot: '^src/(host/commands|executable)\\.ts$' },
      to: { path: 'node_modules/execa/' },
    },
    {
      name: 'one-importer-of-the-xml-parser',
      severity: 'error',
      from: { path: '^src', pathNot: '^src/cluster/(crm-mon|cib-elements)\\.ts$' },
      to: { path: 'node_modules/fast-xml-parser/' },
    },
    {
      name: 'log-update-on-a-terminal-only',
      severity: 'error',
      comment: 'It takes 30 ms to load: import() it where something is drawn.',
      from: { path: '^src' },
      to: { path: 'node_modules/log-update/', dependencyTypesNot: ['dynamic-import'] },
    },
    { name: 'not-to-tests', severity: 'error', from: { path: '^src' }, to: { path: '^test' } },
    { name: 'no-orphans', severity: 'error', from: { orphan: true, path: '^src', pathNot: '\\.d\\.ts$' }, to: {} },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['import', 'node', 'default'] },
  },
};
