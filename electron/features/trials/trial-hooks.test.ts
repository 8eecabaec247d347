import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { RunsDeps } from '../../core/runs/deps.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { createTrialRecord, createTrialRecordFiles, OpenTrials } from './open-trials.ts';
import { createTrialHooks } from './trial-hooks.ts';
import { createWritingCoordinator } from './writing/writing-coordinator.ts';

test.for([
  ['experiment', 'An experiment is running in a.'],
  ['proof', 'A proof is running in a.'],
  ['drill', null],
] as const)('a change during a running %s gets the refusal %s', async ([kind, refusal]) => {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-trials-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const lab = { nodes: [{ id: 'c1' }] } as unknown as FoundResources;
  const openTrials = new OpenTrials(createTrialRecordFiles(folder));
  await openTrials.begin('a', lab, createTrialRecord(kind, lab));
  const deps = { labs: { requireResources: async () => lab } } as unknown as RunsDeps;
  const refusing = createTrialHooks(openTrials, createWritingCoordinator(folder)).refuseWhileRunning(deps, 'a');
  expect(
    await refusing.then(
      () => null,
      (error: Error) => error.message,
    ),
  ).toBe(refusal);
});
