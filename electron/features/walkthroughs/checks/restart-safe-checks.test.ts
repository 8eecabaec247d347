import { expect, it } from 'vitest';
import { recipes } from '../../../products/index.ts';
import { listRestartSafeChecks } from './restart-safe-checks.ts';
import { readWalkthrough } from '../parsing/read-walkthrough.ts';
import { resolveWalkthroughPath, readWalkthroughText } from '../storage/shipped.ts';

it.each([
  ['first-lab', 4, ['logical.switches.still-works']],
  ['ovn-leaders', 3, []],
  ['lxd-quorum', 7, []],
  ['pacemaker-haproxy', 3, []],
])('asks only what survives a restart: %s after step %i', async (name, step, conditions) => {
  const { walkthrough } = readWalkthrough(await readWalkthroughText(await resolveWalkthroughPath(name)), recipes);
  expect(listRestartSafeChecks(walkthrough?.steps ?? [], step).all.map(({ condition }) => condition)).toEqual(
    conditions,
  );
});
