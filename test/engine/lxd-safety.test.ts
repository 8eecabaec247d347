import { expect, it } from 'vitest';
import { actOnNode } from '../../electron/engines/node-actions.ts';
import { lxdDialect } from '../../electron/products/lxd/dialect.ts';
import { expectRunFailure } from './failure-of.ts';
import { LxdActionLab } from './lxd-action-lab.ts';
import { expectWrites } from './expect-safe.ts';

/** No action erases the volumes of a member without `force`. */
const lab = new LxdActionLab(lxdDialect);
const { name } = lab;
const hasVolume = () => lab.ask('node-3', 'ls', '/var/lib/lxd/storage-pools/kept/custom');

it('refuses to remove a stopped member that has a volume', async () => {
  const { runs, engine, labs } = lab.open;
  await lab.open.done(runs.deploy({ recipe: 'lxd', name }));
  await lab.do('storage-pool', undefined, { name: 'kept' });
  expect(await lab.ask('node-1', ...'lxc storage volume create kept web --target node-3'.split(' '))).toContain(
    'created',
  );
  await labs.waitFor(
    name,
    ({ entities }) => (entities?.entities.some((one) => one.name === 'kept/web') ? null : 'no volume'),
    {
      timeoutMs: 60_000,
      signal: new AbortController().signal,
    },
  );
  await actOnNode({ engine, labs }, name, 'node-3', 'stop');
  const { message } = await expectRunFailure(lab.open, runs.removeMember(name, 'node-3', false));
  expect(message).toContain('node-3 has the only copy of 1 custom volume (kept/web).');
});

it('does not reset that node in a finish, after somebody has removed it from the cluster', async () => {
  await lab.settles('node-1', 'lxc cluster remove node-3 --force --yes'.split(' '), (said) => !said.startsWith('exit'));
  const { message } = await expectRunFailure(lab.open, lab.open.runs.finish(name));
  expect(message).toContain('node-3 is not a member, but has instances or volumes.');
  expectWrites(await hasVolume()).toContain('web');
});

it('removes that node only by force, also while it is down', async () => {
  const { runs, engine, labs } = lab.open;
  expect((await expectRunFailure(lab.open, runs.removeMember(name, 'node-3', false))).message).toContain('default_web');
  await actOnNode({ engine, labs }, name, 'node-3', 'kill');
  expect((await expectRunFailure(lab.open, runs.removeMember(name, 'node-3', false))).message).toContain('default_web');
  await lab.open.done(runs.removeMember(name, 'node-3', true));
  expect(await lab.open.nodes()).toEqual(['node-1', 'node-2']);
});
