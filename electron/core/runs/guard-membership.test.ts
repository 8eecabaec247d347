import { describe, expect, it } from 'vitest';
import { ReplicatedLab } from '../../../test/fakes/runs/replicated-lab.ts';
import { cluster } from '../../../test/fakes/shared/replicas.ts';

/** Deploys three voters, and stops node-3, whose files then list the voters with these numbers. */
async function deployWithStoppedNode(storedVoters: readonly number[]): Promise<ReplicatedLab> {
  const database = cluster(['up', 'up', 'silent']);
  const servers =
    database.replicas[0]?.servers.map(({ id, address, node }) => ({ id, address, node: node ?? '' })) ?? [];
  const replicas = database.replicas.map((one) => (one.answers ? one : { ...one, kind: 'gone' as const }));
  const lab = await ReplicatedLab.deploy(
    { ...database, replicas },
    {
      readStoredMembership: async (_operator, { replica }) => ({
        clusterId: null,
        servers: servers.filter((_, index) => replica.node !== 'node-3' || storedVoters.includes(index + 1)),
      }),
    },
  );
  await lab.engine.nodes.stop((await lab.findContainerId('node-3')) ?? '', 0);
  return lab;
}

describe.each(['removeMember', 'replaceMember'] as const)('%s', (change) => {
  it('keeps a node that was recovered by hand as a cluster of its own', async () => {
    const lab = await deployWithStoppedNode([3]);
    const before = await lab.engine.list(lab.name);
    await expect(lab.runs[change](lab.name, 'node-3', /* force */ false)).rejects.toMatchObject({
      reason: 'loses-data',
      message: expect.stringContaining('node-3 is in another cluster of OVN NB than node-1 and node-2') as string,
    });
    expect(await lab.engine.list(lab.name)).toEqual(before);
  });

  it.each([
    ['such a node with force', [3], true],
    ['a stopped member of the same cluster without force', [1, 2, 3], false],
  ])('erases %s', async (_title, storedVoters, force) => {
    const lab = await deployWithStoppedNode(storedVoters);
    const oldId = await lab.findContainerId('node-3');
    expect(await lab.waitForRun(lab.runs[change](lab.name, 'node-3', force))).toMatchObject({ state: 'done' });
    expect(await lab.findContainerId('node-3')).not.toBe(oldId);
  });
});
