import { describe, expect, it } from 'vitest';
import { actOnNode } from '../../electron/engines/node-actions.ts';
import { incusDialect, lxdDialect } from '../../electron/products/lxd/dialect.ts';
import { LxdActionLab, getLabQuorum } from './lxd-action-lab.ts';
import { expectWrites } from './expect-safe.ts';

describe.each([lxdDialect, incusDialect])('recovering the quorum of $title', (dialect) => {
  const { kind, client, service } = dialect;
  const lab = new LxdActionLab(dialect);
  const create = (node: string, ...words: readonly string[]) =>
    lab.settles(node, ['timeout', '20', client, ...words], (said) => !/^exit(?!.*exists)/s.test(said));

  it('gives up writes and volumes only by force, and says which', async () => {
    await lab.open.done(lab.open.runs.deploy({ recipe: kind, name: lab.name }));
    await lab.threeVote();
    const pool = await lab.ask('node-1', client, 'profile', 'device', 'get', 'default', 'root', 'pool');
    await create('node-1', 'storage', 'volume', 'create', pool, 'web', '--target', 'node-2');
    await create('node-3', 'profile', 'create', 'everywhere');
    await lab.killNode('node-3');
    for (const name of ['a', 'b']) await create('node-1', 'profile', 'create', name);
    for (const node of ['node-1', 'node-2']) await lab.killNode(node);
    await actOnNode(lab.open, lab.name, 'node-3', 'start');
    await lab.seen((view) => (getLabQuorum(view).state === 'lost' ? null : getLabQuorum(view).state));

    const daemon = async () => /pid \d+/.exec(await lab.ask('node-3', 'sv', 'status', service))?.[0];
    const before = await daemon();
    const { error } = await lab.run({ action: 'recover-quorum', node: 'node-3' });
    expect(error).toMatchObject({
      code: 'input/invalid',
      message: expect.stringContaining(
        'node-1 and node-2 have acknowledged writes that node-3 lacks: 2 rows of profiles (a, b). node-2 has the only copy of 1 volume (web).',
      ) as string,
    });
    expect([await daemon(), (await lab.open.nodes()).length]).toEqual([before, 3]);

    expect((await lab.do('recover-quorum', 'node-3', { force: true }))['compare']).toContain('Lost by force');
    const names = await lab.ask('node-3', client, 'query', '/1.0/profiles');
    expectWrites(JSON.parse(names)).toEqual(['/1.0/profiles/default', '/1.0/profiles/everywhere']);
  }, 500_000);
});
