import { expect, it } from 'vitest';
import { dockerLines } from '../engines/docker/lines.ts';
import type { Ability } from '../engines/specs.ts';
import { ToyRuns } from '../../test/fakes/runs/toy-runs.ts';

function toyWithout(...abilities: readonly Ability[]): ToyRuns {
  const toy = new ToyRuns();
  const lacks = [{ abilities, message: 'It cannot.', why: 'No way.', fix: '' }];
  Object.assign(toy.engine.traits, { lacks, lines: dockerLines('docker', lacks) });
  return toy;
}

it('refuses a deploy before its first step if the engine cannot do it', async () => {
  const toy = toyWithout('networks');
  await expect(toy.deploy()).rejects.toMatchObject({ code: 'engine/refused', message: 'It cannot. No way.' });
  expect(toy.events).toEqual([]);
});

it('shows no limit in a command that the engine cannot set', async () => {
  const { steps } = await toyWithout('memory-limit').deploy();
  const line = steps.find(({ id }) => id === 'nodes')?.commands[0]?.line;
  expect(line).toContain('--pids-limit');
  expect(line).not.toContain('--memory');
});
