import { beforeEach, expect, it } from 'vitest';
import { RunsOnFake } from '../../../test/fakes/runs/runs-on-fake.ts';

let fake: RunsOnFake;
const settle = async (started: Promise<{ runId: string }>) => fake.runs.waitUntilSettled((await started).runId);

beforeEach(async () => {
  fake = new RunsOnFake();
  await fake.deploy('microovn');
  const leftovers = (await fake.engine.networks.list()).filter(({ name }) => name === 'a-mgmt');
  Object.assign(fake.engine.networks, { listLeftovers: () => Promise.resolve(leftovers) });
});

it('a destroy succeeds, and says which network is left', async () => {
  const { state, receipt } = await settle(fake.runs.destroy('a'));
  expect(state).toBe('done');
  expect(receipt?.removed.filter(({ kind }) => kind === 'network')).toEqual([{ kind: 'network', name: 'a-underlay' }]);
  expect(receipt?.remained).toEqual([
    { kind: 'network', name: 'a-mgmt', why: expect.stringMatching(/keeps [\d.]+\/24 until Docker restarts/) },
  ]);
});

it('the next lab of that name gets other networks, which later nodes join too', async () => {
  await settle(fake.runs.destroy('a'));
  await fake.deploy('microovn');
  await settle(fake.runs.addMember('a'));
  const { nodes } = await fake.engine.list('a');
  expect(nodes.map(({ attachedNetworks }) => attachedNetworks.map(({ network }) => network))).toEqual(
    Array.from({ length: 4 }, () => ['a--2-mgmt', 'a--2-underlay']),
  );
  expect((await settle(fake.runs.destroy('a'))).receipt?.remained).toEqual([]);
});
