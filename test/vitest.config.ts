import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { FileReport } from './runner/file-report.ts';
import { LongestFirst } from './runner/longest-first.ts';
import { NameFilterReport } from './runner/name-filter-report.ts';

/** The files of `test/endurance/` that accept `KILL_POINT`. */
const kills = 'kill-{ovn-raft,microovn,lxd,active-backup,pacemaker,postgres,openattic}';

/**
 * Node's pipes are sockets. Without `SHLVL`, bash takes such an input for a remote login and runs the user's
 * `~/.bashrc`. `QUORATE_MAKE_IMAGES` keeps the backends that tests start from building images in the background.
 */
const env = { SHLVL: '1', QUORATE_MAKE_IMAGES: 'no' };

/**
 * By default, V8 spends a fifth of the time on optimising code that then hardly runs. Later versions of V8 have no such
 * flag.
 */
const optimiseLater = process.versions.v8.startsWith('11.3.') ? ['--interrupt-budget=3000000'] : [];

/**
 * Without `development`, packages load the code that Quorate ships. The Markdown parser is much slower with its own
 * assertions.
 */
const ssr = { resolve: { conditions: ['node'] } };

const onContainers = {
  env,
  execArgv: optimiseLater,
  setupFiles: ['test/runner/resume.ts', 'test/engine/tunnels-after-each.ts'],
  tags: [{ name: 'independent', description: 'It needs no earlier test of its file, so a run can resume at it.' }],
  // Longer than any limit within, which tells what was waited for.
  testTimeout: 300_000,
  hookTimeout: 120_000,
  // Two at a time: much of what they do is waiting, for elections and limits.
  maxWorkers: 2,
};

/** A file of a long run can take half an hour, so each test is printed when it ends. */
const progress = process.env['TEST_JOURNAL'] === undefined ? 'default' : 'verbose';

export default defineConfig({
  root: new URL('..', import.meta.url).pathname,
  test: {
    sequence: { sequencer: LongestFirst },
    reporters: [progress, process.env['TEST_REPORT'] === undefined ? new NameFilterReport() : new FileReport()],
    // With `-t` or in a resumed run, they would bury the results. The summary of `npm test` lists them with their
    // reasons.
    hideSkippedTests: true,
    projects: [
      {
        ssr,
        test: {
          name: 'unit',
          env,
          include: ['{shared,electron,renderer,resources,test}/**/*.test.ts'],
          exclude: ['test/{engine,endurance,e2e,output}/**', '**/node_modules/**'],
          // Most files take milliseconds: a process of its own for each would take four times as long as the tests.
          isolate: false,
          // With Node's usual 16 MiB for new objects, more time goes into collecting garbage.
          execArgv: ['--max-semi-space-size=128', ...optimiseLater],
          // Many of the tests wait, so it takes three to keep two processors busy.
          maxWorkers: Math.max(3, availableParallelism() - 1),
          // Some start npm or a browser, which a busy machine takes long for.
          testTimeout: 60_000,
        },
      },
      { test: { ...onContainers, name: 'engine', include: ['test/engine/**/*.test.ts'] } },
      {
        test: {
          ...onContainers,
          name: 'endurance',
          include: [`test/endurance/**/${process.env['KILL_POINT'] === undefined ? '*' : kills}.test.ts`],
        },
      },
    ],
  },
});
