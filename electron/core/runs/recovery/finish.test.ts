import { beforeEach, describe, expect, it } from 'vitest';
import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { NodeView } from '../../../../shared/model/node.ts';
import type { Labs } from '../../labs/labs.ts';
import type { Recipe } from '../../recipes/recipe.ts';
import { waitForNodesToRespond } from './finish.ts';

/** The time limit of each wait, in milliseconds. */
let waits: number[];
beforeEach(() => (waits = []));

/** A running node that was started this many milliseconds ago. It does not respond unless `answers` says so. */
function node(name: string, age: number | null, answers: Partial<NodeView['answers']> = {}): NodeView {
  const observed = { source: 'test', observedAt: null, answers: false, ...answers };
  return { name, state: 'running', since: age === null ? null : Date.now() - age, answers: observed } as NodeView;
}

/** A lab with these views, one after the other. Waits end with `outcome`. */
function labs(views: readonly (readonly NodeView[])[], outcome: LabError | null = null) {
  const left = [...views];
  const next = () => ({ nodes: left.length > 1 ? left.shift() : left[0] }) as LabView;
  const fake: Pick<Labs, 'inspect' | 'waitFor'> = {
    inspect: () => Promise.resolve(next()),
    waitFor: (_lab, _unmet, { timeoutMs }) => {
      waits.push(timeoutMs);
      return outcome === null ? Promise.resolve() : Promise.reject(outcome);
    },
  };
  return fake;
}

/** Whether each node responds in the returned view. */
const responses = async (
  fake: Pick<Labs, 'inspect' | 'waitFor'>,
  recipe: Pick<Recipe, 'respondsWithoutCluster'> = {},
) => (await waitForNodesToRespond(fake, 'a', recipe)).nodes.map(({ answers }) => answers.answers);
const timeout = new LabError('step/timeout', 'Timed out after 1 s');

describe('waiting for the nodes of a lab', () => {
  it('does not wait if each node responds or has been running for a while without listening', async () => {
    const views = [[node('node-1', 1, { answers: true }), node('node-2', 60_000)]];
    expect(await responses(labs(views))).toEqual([true, false]);
    expect(waits).toEqual([]);
  });

  it('gives nodes ten seconds from their start', async () => {
    const views = [[node('node-1', 1000), node('node-2', null)], [node('node-1', 2000, { answers: true })]];
    expect(await responses(labs(views))).toEqual([true]);
    expect(waits).toEqual([10_000]);
    expect(await responses(labs([[node('node-1', 1000)]], timeout))).toEqual([false]);
    expect(waits[1]).toBeGreaterThan(8500);
    expect(waits[1]).toBeLessThanOrEqual(9000);
  });

  it('gives nodes ten seconds if they listen or have responded before', async () => {
    await responses(labs([[node('node-1', 60_000, { asking: true })]], timeout));
    await responses(labs([[node('node-1', 60_000, { observedAt: 1 })]], timeout));
    expect(waits).toEqual([10_000, 10_000]);
  });

  it('gives nodes ten seconds if those of the recipe respond without a cluster', async () => {
    expect(await responses(labs([[node('node-1', 60_000)]], timeout), { respondsWithoutCluster: true })).toEqual([
      false,
    ]);
    expect(waits).toEqual([10_000]);
  });

  it('waits again if a node that has just responded is late with its next response', async () => {
    const slow = node('node-1', 60_000, { observedAt: 1 });
    expect(await responses(labs([[slow], [slow], [node('node-1', 60_000, { answers: true })]]))).toEqual([true]);
    expect(waits).toEqual([10_000, 10_000]);
  });

  it('reports other errors', async () => {
    const gone = new LabError('input/unknown', 'There is no lab a.');
    await expect(responses(labs([[node('node-1', 1)]], gone))).rejects.toBe(gone);
  });
});
