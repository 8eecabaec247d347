import { beforeAll, expect, test } from 'vitest';
import { labLinks } from '../../shared/links/reach.ts';
import { ok, operatedLab } from './operated-lab.ts';
import { answer, buildCli, inspected } from './quorate.ts';

beforeAll(buildCli, 300_000);

test('a proof is right while a link is cut, and leaves the links as they were', { timeout: 900_000 }, async () => {
  const { name } = await operatedLab('prove-links', 'ovn-raft', '--set', 'electionTimer=1000');
  await ok('partition', name, '--bridge', 'leader');
  const links = async () => new Set(labLinks(await inspected(name)));
  const before = await links();
  expect(before.size).toBeGreaterThan(0);
  const { trials } = await answer<{ trials: { judgement: string }[] }>('prove', name, '--yes');
  expect(trials.map(({ judgement }) => judgement)).toEqual(['right', 'right', 'right']);
  expect(await links()).toEqual(before);
});
