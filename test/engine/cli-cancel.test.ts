import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Engine } from '../../electron/engines/engine.ts';
import { listLabObjectNames, removeLabObjects } from './lab-objects.ts';
import { openEngine } from './open-engine.ts';
import { buildCli, startQuorate } from './quorate.ts';
import { until } from './until.ts';

const lab = `cancel-${randomBytes(3).toString('hex')}`;
let engine: Engine;

beforeAll(async () => {
  await buildCli();
  engine = await openEngine();
});

afterAll(async () => {
  await removeLabObjects(engine, lab);
  engine.close();
});

it.each(['ovn-raft', 'lxd', 'ovn-active-backup', 'ovn-pacemaker'])(
  'Ctrl-C cancels a deploy of %s, which leaves nothing behind',
  async (recipe) => {
    const { child, ended } = startQuorate(['deploy', recipe, '--name', lab]);
    await until(
      async () => ((await listLabObjectNames(engine, lab)).length > 0 ? true : null),
      () => 'no container or network of the lab',
      20_000,
    );
    child.kill('SIGINT');
    const { exitCode, stdout, stderr } = await ended;
    expect({ exitCode, stdout }).toEqual({ exitCode: 1, stdout: '' });
    expect(stderr).toContain('Cancelled; nothing is left.');
    expect(await listLabObjectNames(engine, lab)).toEqual([]);
  },
);

it('a deploy is cancelled and leaves nothing behind if its output is closed', async () => {
  const { child, ended } = startQuorate(['deploy', 'ovn-raft', '--name', lab]);
  // Like `quorate deploy … |& head -1`.
  await once(child.stderr, 'data');
  ended.catch(() => null);
  for (const stream of [child.stderr, child.stdout]) stream.destroy();
  expect(await once(child, 'exit')).toEqual([1, null]);
  expect(await listLabObjectNames(engine, lab)).toEqual([]);
});
