import { expect, it } from 'vitest';
import type { EngineHealth } from '../../shared/model/engine.ts';
import { answer, inspected, quorate } from '../engine/quorate.ts';
import { describeOn } from '../other-engines/describe-on.ts';
import { allImages, everyRecipe } from '../other-engines/every-recipe.ts';
import { labLife } from '../other-engines/lab-life.ts';
import { run } from './place-suite.ts';

/** The command fails with the same words that `doctor` has said beforehand. */
async function expectRefused(about: RegExp, ...words: readonly string[]): Promise<void> {
  const { engine } = await answer<{ readonly engine: EngineHealth }>('doctor');
  const note = engine.notes?.find(({ message }) => about.test(message)) ?? expect.fail(`No note is about ${about}.`);
  const { exitCode, stderr } = await quorate(...words);
  expect(stderr).toContain(`quorate: ${note.message} ${note.why}`);
  expect(exitCode).toBe(1);
}

await describeOn('podman-rootless', allImages, (other) => {
  everyRecipe(other);

  it('refuses nodes with instances, and leaves nothing behind', async () => {
    await expectRefused(/instances/, 'deploy', 'lxd', '--set', 'instances=true');
    expect(await other().engine.list()).toEqual({ nodes: [], networks: [], missing: [] });
  });
});

await describeOn('podman-cgroup-v1', ['ovn'], (other) => {
  labLife(other, 'ovn-raft', [], ['stop', 'kill', 'cut']);

  it('claims no memory limit, and refuses all that pauses nodes', async () => {
    expect((await quorate('deploy', 'ovn-raft', '--name', 'free')).stderr).toContain('no memory limit');
    await expectRefused(/pause/, 'pause', 'free', 'node-1');
    await expectRefused(/pause/, 'drill', 'free', '--fault', 'pause');
    await expectRefused(/snapshots/, 'snapshot', 'take', 'free');
    const { nodes } = await inspected('free');
    expect(nodes).toMatchObject([1, 2, 3].map(() => ({ state: 'running', memoryLimitMiB: 0, usage: null })));
    expect(await answer('snapshot', 'list')).toEqual([]);

    await run('stop', 'free');
    await run('snapshot', 'take', 'free');
    expect(await answer('snapshot', 'list')).toMatchObject([{ complete: true }]);
  });
});
