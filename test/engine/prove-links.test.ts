import { beforeAll, expect, test } from 'vitest';
import { listLabLinks } from '../../shared/links/reach.ts';
import { quorateOk, deployOperatedLab } from './operated-lab.ts';
import { quorateJson, buildCli, inspectWithCli, startQuorate } from './quorate.ts';

beforeAll(buildCli, 300_000);

test('a proof is right while a link is cut, and leaves the links as they were', { timeout: 900_000 }, async () => {
  const { name } = await deployOperatedLab('prove-links', 'ovn-raft', '--set', 'electionTimer=1000');
  await quorateOk('partition', name, '--bridge', 'leader');
  const links = async () => new Set(listLabLinks(await inspectWithCli(name)));
  const before = await links();
  expect(before.size).toBeGreaterThan(0);
  // It takes longer than `answer` waits.
  const { exitCode, stdout, stderr } = await startQuorate(['prove', name, '--limit', '20', '--yes', '--json']).ended;
  expect(exitCode, stderr).toBe(0);
  const { trials } = JSON.parse(stdout) as { trials: { judgement: string }[] };
  expect(trials.map(({ judgement }) => judgement)).toEqual(['right', 'right', 'right']);
  expect(await links()).toEqual(before);
});

test('the test client survives the leader while all links have a delay of 700 ms', { timeout: 900_000 }, async () => {
  const { name } = await deployOperatedLab('prove-delay', 'ovn-raft', '--set', 'electionTimer=3000');
  for (const node of [1, 2, 3])
    await quorateOk('link', name, `node-${node}`, `node-${(node % 3) + 1}`, '--delay', '700');
  expect(await quorateJson('prove', name, 'leader', '--yes')).toMatchObject({
    trials: [{ predicted: true, happened: 'writes' }],
  });
});
