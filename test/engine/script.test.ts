import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { afterEach, expect, test, vi } from 'vitest';
import { createRecipeStore } from '../../electron/backend/all-recipes.ts';
import { recipes } from '../../electron/products/index.ts';
import { listFailoverReadyNodes } from '../../shared/verdict/activity.ts';
import { hasElections } from '../../shared/model/replication.ts';
import { getQuorum } from '../../shared/verdict/quorum.ts';
import { inspectWithCli, quorate } from './quorate.ts';

let lab: string | null = null;

afterEach(async () => {
  if (lab !== null) await quorate('destroy', lab);
  lab = null;
});

test.each([...recipes.keys(), 'etcd', 'patroni', 'valkey'])(
  'the exported script of %s deploys a lab without Quorate',
  { timeout: 240_000 },
  async (kind) => {
    // A script names subnets that were free at its export. In the default range, another test's lab could take them.
    vi.stubEnv('QUORATE_SUBNETS', '10.217.0.0/16');
    const { stdout: script } = await quorate('script', kind);
    lab = /label=io\.quorate\.lab=([^ )]+)/.exec(script)?.[1] ?? null;
    expect(lab).not.toBeNull();
    await promisify(execFile)('sh', ['-c', script], { timeout: 220_000 });

    const view = await inspectWithCli(lab ?? '');
    expect(view.state).toBe('complete');
    const count = createRecipeStore().get(kind)?.info.defaultNodes ?? 0;
    expect(view.nodes.map(({ name, state }) => `${name} ${state}`)).toEqual([
      ...Array.from({ length: count }, (_, index) => `node-${index + 1} running`),
      ...(kind === 'incus-ovn' ? ['outside running'] : []),
    ]);
    // The hosts of openATTIC share one database server.
    const servers = kind === 'openattic' ? 1 : count;
    for (const database of view.databases) {
      const quorum = { state: 'quorum', answering: servers };
      if (hasElections(database)) expect(getQuorum(database)).toMatchObject({ ...quorum, canLose: 1 });
      else expect([getQuorum(database), listFailoverReadyNodes(database).length]).toMatchObject([quorum, servers - 1]);
    }
  },
);
