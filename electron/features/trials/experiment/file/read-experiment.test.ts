import { expect, test } from 'vitest';
import { checkFile } from '../../../../backend/check-file.ts';
import { decodeText } from '../../../../lib/files/decode-text.ts';
import { recipes } from '../../../../products/index.ts';
import { generateRandomSteps } from './random-steps.ts';
import { readExperiment } from './read-experiment.ts';
import { describeScheduleStep } from './schedule.ts';
import { readBuiltInExperiments } from './sources.ts';

const fileOf = (...steps: readonly string[]) => ['experiment: Test', 'steps:', ...steps].join('\n');
const problemsIn = (text: string) =>
  checkFile({ text, note: null }, 'a.yaml', recipes).problems.map(({ line, message, fix = '' }) =>
    `${line}: ${message} ${fix}`.trim(),
  );

test('reads every kind of step', () => {
  const steps = {
    'wait: 1.5 s': 'Wait 1.5 s',
    'partition: isolate': 'Isolate the leader',
    '{ partition: one-way, on: standby, network: mgmt }': 'Drop everything sent to a standby in mgmt',
    'partition: node-1 node-2, node-3': 'Partition node-1 | node-2, node-3',
    'partition: [[leader, follower]]': 'Partition the leader, a follower | the others',
    '{ link: all, delay: 50ms, jitter: 10ms, loss: 5%, rate: 1mbit }':
      'All links: 50 ± 10 ms later, 5 % lost, at most 1 Mbit/s',
    '{ cut: yes, link: [node-1, node-2], port: 6643, oneWay: true }':
      'Link from node-1 to node-2, port 6643: everything lost',
    'cut: node-2': 'Disconnect node-2',
    '{ do: promote, on: follower, with: { others: false } }': 'Promote a follower',
    'heal:': 'Heal the links',
  };
  const { experiment, errors } = readExperiment(fileOf(...Object.keys(steps).map((step) => `- ${step}`)));
  const read = 'steps' in experiment.schedule ? experiment.schedule.steps : [];
  expect(errors).toEqual([]);
  expect(read.map((step) => describeScheduleStep(step, [{ id: 'promote', title: 'Promote NODE' }]))).toEqual(
    Object.values(steps),
  );
});

test('names all mistakes with their lines', () => {
  const text = fileOf(
    '- wait: 5',
    '- kil: leader',
    '- kill: laeder',
    '  wait: 2s',
    '- partition: isolat',
    '- link: node-1',
    '  loss: 120',
    '  jitter: 5ms',
    '- do: promot',
    '- heal: now',
    '- pause',
    '- { pause: node-1, as: leader }',
    '- constructor: x',
    'seed: 3',
  );
  expect(problemsIn(text)).toEqual([
    '3: `steps.1.wait` must be a number with its unit, not "5". Write 5ms, 5s or 5min.',
    '4: "kil" is not a step. Did you mean "kill"?',
    '5: There is no node "laeder". Did you mean "leader"?',
    '6: `wait` is a step of its own. Begin its line with `- `.',
    '7: "isolat" is not a shape. Did you mean "isolate"?',
    '8: `link` needs two nodes, or `all`. Write `link: [node-1, node-2]`.',
    '9: `steps.5.loss` must be at most 100 %, not 120.',
    '10: A jitter of 5 ms needs a delay of at least 5 ms.',
    '11: No recipe has an action "promot". Did you mean "promote"?',
    '12: `heal` takes nothing else. Write `- heal`.',
    '13: `pause` has no value. Write `- pause: …`.',
    '14: "leader" is a role. Write `as: old-leader`.',
    expect.stringMatching(/^15: "constructor" is not a step\. The steps: wait, /),
    '16: `seed` cannot be used with `steps`.',
  ]);
  expect(problemsIn(fileOf('- wait: 6min', '- wait: 5min'))).toEqual(['2: The waits add up to more than 10 minutes.']);
});

test('reads a file as Windows saves it, and keeps control characters out of its title', () => {
  const bytes = Buffer.from('\ufeffexperiment: "a\\e[2Jb"\r\nseed: 7\r\n', 'utf16le');
  expect(readExperiment(decodeText(bytes).text)).toEqual({
    experiment: { title: 'a [2Jb', description: '', schedule: { seed: 7, faults: 3 } },
    errors: [],
  });
});

test('the shipped experiments have no mistakes', async () => {
  const shipped = await readBuiltInExperiments();
  expect(shipped.map(({ name }) => name)).toContain('split-brain');
  expect(shipped.flatMap(({ errors }) => errors)).toEqual([]);
});

test('a seed gives the same steps in every version, and only faults that the lab can have', () => {
  const lab = { nodes: ['node-1', 'node-2', 'node-3'], canPause: true };
  const faults = (seed: number, count: number, facts = {}) =>
    generateRandomSteps(seed, count, { ...lab, ...facts })
      .filter(({ kind }) => kind === 'node' || kind === 'link' || kind === 'partition')
      .map((step) => describeScheduleStep(step, []));
  expect(faults(7, 3)).toMatchInlineSnapshot(`
    [
      "Isolate the leader",
      "Kill node-2",
      "Isolate the leader",
    ]
  `);
  expect(faults(8, 3)).not.toEqual(faults(7, 3));
  expect(faults(7, 20, { canPause: false }).filter((words) => words.startsWith('Pause'))).toEqual([]);
});
