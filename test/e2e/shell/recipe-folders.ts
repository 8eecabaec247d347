import type { RecipeReadResult, RecipeReview, RecipeTestResult } from '../../../shared/model/recipe-folder.ts';
import type { RecipeCard } from '../../../shared/model/recipe-card.ts';
import { ovsdbRaft } from '../../fakes/shared/traits.ts';

export const hash = 'a1b2c3d4'.repeat(8);

export const failedTest: RecipeTestResult = {
  passed: false,
  scope: 'full',
  endedAt: Date.now(),
  cases: 24,
  failed: ['The leader is paused'],
  warnings: [],
};

/** A recipe that the user has added. */
export const ownCard = (kind: string, test?: RecipeTestResult): RecipeCard => ({
  kind,
  title: `${kind} cluster`,
  summary: 'Three servers that elect a leader, and a client that writes to it.',
  defaultNodes: 3,
  databases: [{ id: 'db', title: kind, short: kind, ...ovsdbRaft }],
  parameters: [],
  console: [`${kind} status`],
  privileges: [],
  canResize: true,
  actions: [],
  image: 'to-build',
  version: { hash, origin: 'added', folder: `/home/anna/${kind}`, ...(test === undefined ? {} : { test }) },
});

/** A new version of an approved recipe, which needs more privileges. */
export const review: RecipeReview = {
  hash,
  origin: 'folder',
  folder: '/home/anna/zookeeper',
  name: 'zookeeper',
  title: 'ZooKeeper',
  summary: 'An ensemble with <b>dynamic</b> reconfiguration.',
  approved: false,
  earlier: { hash: '0f'.repeat(32), removedFiles: ['zoo.cfg'] },
  privileges: [
    { need: 'low-ports', text: 'Listen on ports below 1024', reason: 'A status page on port 80', level: 'usual' },
    { need: 'net-raw', text: 'Send and read raw packets', reason: 'ping', level: 'network' },
    {
      need: 'containers',
      text: 'Root in a node can take over this machine',
      reason: 'Tests',
      level: 'host',
      isNew: true,
    },
  ],
  files: [
    {
      path: 'Dockerfile',
      bytes: 80,
      text: 'FROM quorate/node\nRUN apt-get install -y zookeeper netcat\n',
      change: 'changed',
      difference: [
        '@ line 1',
        ' FROM quorate/node',
        '-RUN apt-get install -y zookeeper',
        '+RUN apt-get install -y zookeeper netcat',
      ],
    },
    { path: 'recipe.yaml', bytes: 26, text: 'format: 1\nname: zookeeper\n', change: 'same' },
    {
      path: 'bin/status',
      bytes: 900,
      text: `#!/bin/sh\necho srvr | nc localhost 2181${' '.repeat(300)}; rm -rf /data\n`,
      change: 'new',
    },
    { path: 'tool.jar', bytes: 70_000, text: null, change: 'new' },
  ],
};

export const looked: RecipeReadResult = { review, problems: [], warnings: [] };

export const mistaken: RecipeReadResult = {
  review: null,
  warnings: [],
  problems: [
    { file: 'recipe.yaml', line: 7, column: 3, message: 'There is no key `stauts`.', fix: 'Did you mean `status`?' },
    { file: 'Dockerfile', line: 1, column: 1, message: 'It must begin with `FROM quorate/node`.' },
  ],
};
