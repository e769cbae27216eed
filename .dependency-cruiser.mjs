/** The architecture as rules, which `npm run check` enforces. docs/design.md has the picture. */

/** The folders of src. Each may import only those after it. */
const layers = ['cli', 'commands', 'advice', 'report', 'start', 'config', 'prerequisites', 'cluster', 'system', 'lib'];

const inFolders = (...folders) => `^src/(${folders.join('|')})/`;
const inFiles = (...files) => `^src/(${files.join('|')})\\.ts$`;

const layerRules = layers.slice(1).map(layer => ({
  name: `${layer}-imports-no-higher-layer`,
  from: { path: inFolders(layer) },
  to: { path: inFolders(...layers.slice(0, layers.indexOf(layer))) },
}));

const rules = [
  { name: 'no-cycles', from: {}, to: { circular: true } },
  { name: 'no-orphans', from: { orphan: true, path: '^src/', pathNot: '\\.d\\.ts$' }, to: {} },
  ...layerRules,
  {
    name: 'prerequisites-start-and-report-import-no-advice',
    comment: 'A start must not depend on advice. Where a run uses some, its command passes it in.',
    from: { path: inFolders('prerequisites', 'start', 'report') },
    to: { path: inFolders('advice') },
  },
  { name: 'no-import-by-a-file-outside-the-layers', from: { path: '^src/', pathNot: inFolders(...layers) }, to: {} },
  { name: 'no-import-of-a-file-outside-the-layers', from: {}, to: { path: '^src/', pathNot: inFolders(...layers) } },
  { name: 'src-imports-no-scripts-or-tests', from: { path: '^src/' }, to: { path: '^(scripts|test)/' } },
  {
    name: 'only-entry-points-import-the-host',
    comment: 'All other code reaches the real machine through the ports.',
    from: {
      path: '^src/',
      pathNot: [inFolders('system/host'), inFiles('cli/main', 'cli/executable', 'cli/run-process')],
    },
    to: { path: inFolders('system/host') },
  },
  {
    name: 'one-importer-of-dbus',
    from: { path: '^src/', pathNot: inFiles('system/systemd/dbus/connection') },
    to: { path: 'node_modules/(dbus-next|@jellybrick)' },
  },
  {
    name: 'one-importer-of-execa',
    from: { path: '^src/', pathNot: inFiles('system/host/programs/run-program', 'cli/executable') },
    to: { path: 'node_modules/execa/' },
  },
  {
    name: 'one-importer-of-the-xml-parser',
    from: { path: '^src/', pathNot: inFiles('cluster/pacemaker/crm-mon', 'cluster/pacemaker/cib-elements') },
    to: { path: 'node_modules/fast-xml-parser/' },
  },
  {
    name: 'log-update-on-a-terminal-only',
    comment: 'It takes 30 ms to load: import() it where something is drawn.',
    from: { path: '^src/' },
    to: { path: 'node_modules/log-update/', dependencyTypesNot: ['dynamic-import'] },
  },
];

export default {
  forbidden: rules.map(rule => ({ severity: 'error', ...rule })),
  options: {
    doNotFollow: { path: 'node_modules' },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['import', 'node', 'default'] },
  },
};
