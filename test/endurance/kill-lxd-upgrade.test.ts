import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { runAndKill } from '../engine/killed-backend.ts';
import { quorate } from '../engine/quorate.ts';
import { runQuorateOrThrow, KillLab } from './kill-lab.ts';

/** `incus` uses the same plan for its upgrades. */
const recipe = 'lxd';
const lab = new KillLab(recipe, 'kill-lxd-upgrade');
const { name, engine } = lab;

beforeAll(() => lab.open());
afterAll(() => lab.close());
afterEach(async () => {
  if ((await lab.left()).length > 0) await quorate('destroy', name, '--yes');
});

test(
  'an upgrade that is killed between two steps loses no node and no data, and can be repeated',
  { timeout: 900_000 },
  async () => {
    expect(await lab.destroyed()).toEqual([]);
    const found = async (node: string) => (await engine.list(name)).nodes.find((one) => one.node === node);
    const mark = `/var/lib/${recipe}/kept-by-test`;
    /** Creates the state after the fourth step, in case the signal did not arrive exactly then. */
    const removed = async (node: string) => {
      await engine.nodes.remove((await found(node))?.id ?? '', { keepVolumes: true });
      const { state, warnings } = await lab.inspect();
      const [first] = warnings.filter(({ code }) => code === 'member/no-container');
      expect({ state, node: first?.node }).toEqual({ state: 'incomplete', node });
      await runQuorateOrThrow('finish', name);
      expect((await quorate('exec', name, node, '--', 'ls', mark)).stdout.trim()).toBe(mark);
    };
    const images = async () => {
      const ours = (await engine.images.list()).filter(({ usedBy }) =>
        usedBy.some((user) => user.startsWith(`${name}-`)),
      );
      return ours.map(({ tag }) => tag.replace(/:.*/, '')).toSorted();
    };

    await runQuorateOrThrow('deploy', recipe, '--name', name, '--nodes', '2');
    for (const node of ['node-1', 'node-2']) await runQuorateOrThrow('exec', name, node, '--', 'touch', mark);
    // The third step stops the daemon, the fourth removes the container, the fifth creates the new one.
    for (const after of [3, 4]) {
      await runAndKill(after, new Promise(() => {}), 'do', name, 'upgrade', 'node-2', '--yes');
      await lab.atRest();
      const state = (await found('node-2'))?.state;
      const isUpgraded = (await images()).length > 1;
      if (state === 'running' && !isUpgraded) await runQuorateOrThrow('do', name, 'start-daemon', 'node-2');
      else if (state !== 'running') await runQuorateOrThrow('finish', name);
      if (isUpgraded) break;
      await lab.expectHealthy(2);
    }
    if ((await images()).length === 1) {
      await removed('node-2');
      await lab.expectHealthy(2);
      expect(await images()).toEqual([`quorate/${recipe}`]);
      await runQuorateOrThrow('do', name, 'upgrade', 'node-2', '--yes');
    }
    expect(await images()).toEqual([`quorate/${recipe}`, `quorate/${recipe}-next`]);
    // While there are two versions, no node can join. The last member to be upgraded comes back with the next version.
    const early = await quorate('member', 'add', name);
    expect({ code: early.exitCode, said: early.stderr }).toEqual({
      code: 2,
      said: expect.stringContaining('node-1 still has the older version') as string,
    });
    await removed('node-1');
    await lab.expectHealthy(2);
    await runQuorateOrThrow('member', 'add', name);
    await lab.expectHealthy(3);
    expect(await images()).toEqual([`quorate/${recipe}-next`]);
    expect(await lab.destroyed()).toEqual([]);
  },
);
