import { defineConfig } from 'vitest/config';
import { passedFiles } from './scripts/testing/test-results.ts';
import { isFull } from './test/harnesses/lab/debian-tree.ts';

/** For what hangs, and not for what is slow on a machine with much else to do. */
const timeoutMs = 300_000;

/** Managers and nodes mostly wait, and those of one file see nothing of another's. In one group, so that none waits for the last file of another tier. */
const besideEachOther = {
  maxWorkers: isFull ? 4 : 3,
  sequence: { groupOrder: 1 },
  testTimeout: timeoutMs,
  hookTimeout: timeoutMs,
};

/** lintian, the packers and pcs compute for long within a time limit, which they miss beside busy nodes. */
const needTheMachine = ['test/tiers/full/packages/contents.test.ts', 'test/tiers/full/advice/same-conf.test.ts'];

/** `npm test` may take 15 minutes on two cores, and has no time for these files. */
const notInQuickSet = [
  'test/tiers/lab/advice/{diagnosis,late-journal,next-boot,obstacles,stopped-resources,takeover}.test.ts',
  'test/tiers/lab/beside-enable/{fallback,main-events,site}.test.ts',
  'test/tiers/lab/boot/{faults,install,poweroff,resource-unit,same-at-boot,sandbox}.test.ts',
  'test/tiers/lab/daemons/{cluster-contract,cluster-view,more-services,qdevice,readiness,remote-node}.test.ts',
  'test/tiers/lab/recovery/{crash-record,down,pause,recover-fenced,recover,rejoin}.test.ts',
  'test/tiers/node/advice/{finding-sites,findings,run-findings}.test.ts',
  'test/tiers/node/boot/{broken-unit,deadline,failed-login,private-file,realistic-boot,wait-messages}.test.ts',
  'test/tiers/node/gate/random-sites.test.ts',
  'test/tiers/node/install/{deploy,earlier-unit,executable,init,init-sites,stop-order}.test.ts',
  'test/tiers/node/prerequisites/{events,flapping-link,local-kinds,network-kinds,requires,site-needs}.test.ts',
  'test/tiers/node/run/{bus,bus-limits,reload-and-skip,signals,whole-stack}.test.ts',
  'test/tiers/systemd/{dbus-faults,terminal}.test.ts',
];
/** `npm run test:full` continues where its last call on the same code has ended. */
const leftOut = isFull ? passedFiles(process.env['MUSTER_RESULTS']) : notInQuickSet;

/**
 * `unit` needs nothing but Node, `browser` chromium, `systemd` a private real manager, `lab` real cluster nodes (both root). `full` and `alone` have
 * what only `npm run test:full` runs, and `vm` what only `npm run test:vm` does.
 */
export default defineConfig({
  test: {
    // `vitest run --project unit --coverage`, as npm run test:full does. Only what decides: adapters are proved on real systems.
    coverage: {
      provider: 'v8',
      include: ['src/start/**', 'src/advice/**', 'src/config/**'],
      reporter: [['text', { skipFull: true }]],
      thresholds: { lines: 95, branches: 95 },
    },
    projects: [
      {
        test: {
          name: 'unit',
          include: ['test/**/*.test.ts'],
          exclude: ['test/tiers/**'],
          setupFiles: ['test/support/no-real-time.ts'],
          // To load everything anew for each file would take longer than all of the tests.
          isolate: false,
          maxWorkers: 2,
          testTimeout: timeoutMs,
          hookTimeout: timeoutMs,
        },
      },
      {
        test: {
          name: 'browser',
          include: ['test/tiers/browser/**/*.test.ts'],
          testTimeout: timeoutMs,
          hookTimeout: timeoutMs,
        },
      },
      {
        test: {
          name: 'systemd',
          include: ['test/tiers/systemd/**/*.test.ts'],
          exclude: leftOut,
          ...besideEachOther,
        },
      },
      {
        test: {
          // Real nodes with daemons that do nothing: for what needs systemd, but no cluster.
          name: 'node',
          include: ['test/tiers/node/**/*.test.ts'],
          exclude: leftOut,
          setupFiles: ['test/tiers/node/support/log-failures.ts'],
          ...besideEachOther,
        },
      },
      {
        test: {
          name: 'lab',
          include: ['test/tiers/lab/**/*.test.ts'],
          exclude: leftOut,
          ...besideEachOther,
        },
      },
      {
        test: {
          name: 'full',
          include: ['test/tiers/full/**/*.test.ts'],
          exclude: [...needTheMachine, ...leftOut],
          ...besideEachOther,
        },
      },
      {
        test: {
          name: 'vm',
          include: ['test/tiers/vm/**/*.test.ts'],
          setupFiles: ['test/tiers/vm/support/log-failures.ts'],
          // A guest mostly computes, and sometimes waits for minutes.
          maxWorkers: 3,
          sequence: { groupOrder: 3 },
          testTimeout: 8 * timeoutMs,
          hookTimeout: 8 * timeoutMs,
        },
      },
      {
        test: {
          name: 'alone',
          include: needTheMachine,
          exclude: leftOut,
          maxWorkers: 1,
          sequence: { groupOrder: 2 },
          testTimeout: timeoutMs,
          hookTimeout: timeoutMs,
        },
      },
    ],
  },
});
