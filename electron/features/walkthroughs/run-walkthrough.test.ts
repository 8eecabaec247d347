import { expect, it } from 'vitest';
import { fastForward, useFastClock } from '../../../test/fakes/fast-clock.ts';
import { readWalkthrough } from './parsing/read-walkthrough.ts';
import { runWalkthrough } from './run-walkthrough.ts';
import { ToyLab } from '../../../test/fakes/walkthroughs/toy-lab.ts';

const step = (title: string, command: string, check: string) =>
  `\n## ${title}\n\n\`\`\`bash node-1\n${command}\n\`\`\`\n\n- [ ] It is done \`${check}\`\n`;

/** Runs steps, and returns their reports, with the number of containers and networks that are left. */
async function played(...steps: readonly string[]) {
  const toy = await ToyLab.open();
  const read = readWalkthrough(`---\ntitle: Toys\nminutes: 1\nrecipe: toy\n---\n${steps.join('')}`, toy.recipes);
  if (read.walkthrough === null) throw new Error(JSON.stringify(read.problems));
  const reports = await runWalkthrough(read.walkthrough, {
    client: toy.client,
    engine: toy.engine,
    signal: new AbortController().signal,
    onProgress: () => undefined,
    onStep: () => undefined,
  });
  const left = await toy.engine.list();
  expect(left.nodes.length + left.networks.length).toBe(0);
  return reports.map(({ step: title, faults }) => ({ title, faults: faults.map(({ message }) => message) }));
}

it('sees each check open before its command and done after it, and removes the lab', async () => {
  expect(await played(step('Join', 'join', 'members.node-1'), step('Leave', 'leave', 'not members.node-1'))).toEqual([
    { title: 'Join', faults: [] },
    { title: 'Leave', faults: [] },
  ]);
});

it('names a check that was done too early, and stops there', async () => {
  expect(await played(step('Leave', 'leave', 'not members.node-1'), step('Join', 'join', 'members.node-1'))).toEqual([
    {
      title: 'Leave',
      faults: ['This check was done before its command ran: not members.node-1.'],
    },
  ]);
});

it('names a command that fails, with its output, and the check that stays open', async () => {
  useFastClock();
  const [report] = await fastForward(played(step('Join', 'no', 'members.node-1')));
  expect(report?.faults).toEqual([
    '`no` failed: no',
    'This check stayed open: members.node-1. There is no cluster yet.',
  ]);
});

it('accepts a command that is meant to fail, and refuses it if it succeeds', async () => {
  const fails = (command: string) =>
    `\n## Try\n\n\`\`\`bash node-1 fails\n${command}\n\`\`\`\n\n\`\`\`bash node-1\njoin\n\`\`\`\n\n- [ ] It is done \`members.node-1\`\n`;
  expect(await played(fails('no'))).toEqual([{ title: 'Try', faults: [] }]);
  expect(await played(fails('yes'))).toEqual([{ title: 'Try', faults: ['`yes` was meant to fail, but succeeded.'] }]);
});

it('replaces the lab by a new one, in which nothing of the first is left', async () => {
  const replace =
    '\n## Replace\n\n```bash quorate\nquorate deploy toy --name $lab --replace --nodes 1\n```\n\n- [ ] It is new `not members.node-1`\n- [ ] It is small `nodes = 1`\n';
  expect(await played(step('Join', 'join', 'members.node-1'), replace)).toEqual([
    { title: 'Join', faults: [] },
    { title: 'Replace', faults: [] },
  ]);
});
