import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, it, vi } from 'vitest';
import { ToyLab } from '../../../test/fakes/walkthroughs/toy-lab.ts';
import { waitForRun } from '../../lib/rpc/wait-for-run.ts';
import { runWalkthrough } from './run-walkthrough.ts';
import { WalkthroughFiles } from './storage/walkthrough-files.ts';

const text = `---
title: Toys
minutes: 1
recipe: toy
---

A toy cluster.

## Begin

\`\`\`bash node-1
join
\`\`\`

- [ ] node-1 is a member \`members.node-1\`

## Grow

\`\`\`bash node-2
join
\`\`\`

- [ ] node-2 is a member \`members.node-2\`
`;

const lab = 'toy-1';
const { signal } = new AbortController();
let toy: ToyLab;

beforeEach(async () => {
  toy = await ToyLab.open();
  await writeFile(join(toy.folder, '10-toys.md'), text);
});

async function start(): Promise<void> {
  await toy.client.call('walkthrough.start', { name: 'toys' });
  await toy.waitForView(lab, ({ work, steps }) => work === null && steps[0]?.hasSnapshot === true);
}

/** Destroys the lab and deploys another with its name. Returns the new lab's objects. */
async function replaceLab() {
  await waitForRun(toy.client, (await toy.client.call('lab.destroy', { lab })).runId, signal);
  await waitForRun(toy.client, (await toy.client.call('lab.deploy', { recipe: 'toy', name: lab })).runId, signal);
  return toy.engine.list(lab);
}

it('does not reset or type into a later lab, even if it has missed the end of its own', async () => {
  const { subscribe } = toy.client;
  vi.spyOn(toy.client, 'subscribe').mockImplementation((name, ...rest) =>
    name === 'labs' ? () => undefined : subscribe(name, ...rest),
  );
  await start();
  const laterLab = await replaceLab();
  const refusal = { reason: 'lab-replaced' };
  await expect(toy.client.call('walkthrough.jump', { lab, step: 1 })).rejects.toMatchObject(refusal);
  await expect(toy.client.call('walkthrough.solve', { lab })).rejects.toMatchObject(refusal);
  expect([toy.typed, await toy.engine.list(lab)]).toEqual([[], laterLab]);
});

it('starts in a new lab, and not in a later one that has the name in its progress', async () => {
  await start();
  await toy.restart();
  await replaceLab();
  const started = await toy.client.call('walkthrough.start', { name: 'toys' });
  expect(started.lab).toBe('toy-2');
  await toy.waitForView('toy-2', ({ work }) => work === null);
});

it('continues after a restart in the lab that it has deployed again', async () => {
  await start();
  const [snapshot] = await toy.client.call('snapshot.list', { lab });
  await toy.client.call('snapshot.remove', { lab, name: snapshot?.name ?? '' });
  const { labId } = await toy.client.call('lab.inspect', { lab });
  await toy.restart();
  expect((await toy.waitForView(lab, () => true)).steps[1]?.jumpDeploysLab).toBe(true);
  await toy.client.call('walkthrough.jump', { lab, step: 1 });
  expect((await toy.client.call('lab.inspect', { lab })).labId).not.toBe(labId);
  await toy.restart();
  expect(await toy.client.call('walkthrough.start', { name: 'toys' })).toEqual({ lab, runId: null });
});

it('neither continues its test in a later lab, nor destroys that lab', async () => {
  const { walkthrough } = await new WalkthroughFiles(toy.recipes, toy.folder).read('toys');
  if (walkthrough === null) throw new Error('The walkthrough has mistakes.');
  const { exec } = toy.engine;
  let laterLab: unknown;
  const engine = {
    list: (name?: string) => toy.engine.list(name),
    exec: async (...args: Parameters<typeof exec>) => {
      const result = await exec.apply(toy.engine, args);
      laterLab = await replaceLab();
      // Join the later lab's node, so that the first step's check passes and the test goes on.
      const { nodes } = await toy.engine.list(lab);
      await exec.call(toy.engine, nodes[0]?.id ?? '', args[1], args[2]);
      toy.typed.length = 0;
      return result;
    },
  };
  const ignore = () => undefined;
  const testing = runWalkthrough(walkthrough, {
    client: toy.client,
    engine,
    signal,
    onProgress: ignore,
    onStep: ignore,
  });
  await expect(testing).rejects.toMatchObject({ reason: 'lab-replaced' });
  expect([toy.typed, await toy.engine.list(lab)]).toEqual([[], laterLab]);
});
