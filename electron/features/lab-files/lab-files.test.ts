import { expect, it } from 'vitest';
import { respondPerCommand } from '../../../test/fakes/runs/runs-on-fake.ts';
import { ToyLab } from '../../../test/fakes/walkthroughs/toy-lab.ts';
import { writeAppliedActions } from '../../core/runs/recovery/applied-actions.ts';
import { waitForRun } from '../../lib/rpc/wait-for-run.ts';
import { LabFiles } from './lab-files.ts';

async function setUp() {
  const toy = await ToyLab.open();
  const { client, engine } = toy;
  const { runId } = await client.call('lab.deploy', { recipe: 'toy', name: 'a', nodes: 2 });
  await waitForRun(client, runId, new AbortController().signal);
  // The toy's backend has no engine discovery.
  const call = ((name, input, signal) =>
    name === 'engine.look'
      ? Promise.resolve({ engine: 'docker' })
      : client.call(name, input, signal)) as typeof client.call;
  const labFiles = new LabFiles({ client: { ...client, call }, engine, recipes: toy.recipes });
  const upload = (text: string) => ({ lab: 'a', fileName: 'a.yaml', content: Buffer.from(text).toString('base64') });
  const preview = (text: string) => labFiles.preview(upload(text));
  const apply = async (text: string, interrupted?: 'repeat' | 'skip') =>
    labFiles.apply({ ...upload(text), fingerprint: (await preview(text)).fingerprint, interrupted });
  const listNodes = async () => (await engine.list('a')).nodes.map(({ node }) => node).toSorted();
  return { engine, labFiles, upload, preview, apply, listNodes };
}

it('previews without changing the lab, and applies to it whatever name the file has', async () => {
  const { preview, apply, listNodes } = await setUp();
  const file = 'recipe: toy\nname: other\nnodes: 4\n';
  expect(await preview(file)).toMatchObject({
    changes: [{ kind: 'add', text: 'add 2 nodes' }],
    notes: [expect.stringContaining('for a lab named other')],
    losses: [],
    refusal: null,
  });
  expect(await listNodes()).toHaveLength(2);
  await apply(file);
  expect(await listNodes()).toEqual(['node-1', 'node-2', 'node-3', 'node-4']);
  expect((await preview(file)).changes).toEqual([]);
  expect((await preview('recipe: toy\nnodes: 3\n')).losses).toEqual(['node-4 is deleted with its data.']);
});

it('refuses a difference that needs a new lab, together with the other changes', async () => {
  const { preview, apply, listNodes } = await setUp();
  const file = 'recipe: toy\nnodes: 3\nmemoryMiB: 300\n';
  expect(await preview(file)).toMatchObject({
    changes: [{ kind: 'needs-new-lab' }, { kind: 'add' }],
    refusal: { code: 'input/invalid' },
  });
  await expect(apply(file)).rejects.toThrow('cannot be changed in this way');
  expect(await listNodes()).toHaveLength(2);
});

it('lists the mistakes of a file with their lines', async () => {
  const { preview, apply } = await setUp();
  const file = 'recipe: toy\nnodes: many\n';
  expect((await preview(file)).problems).toMatchObject([{ line: 2 }]);
  await expect(apply(file)).rejects.toThrow('a.yaml:2:');
});

it('refuses changes other than those of the preview', async () => {
  const { labFiles, upload, preview, apply, listNodes } = await setUp();
  const file = 'recipe: toy\nnodes: 3\n';
  const { fingerprint } = await preview(file);
  await apply('recipe: toy\nnodes: 4\n');
  await expect(labFiles.apply({ ...upload(file), fingerprint })).rejects.toThrow('has changed since');
  expect(await listNodes()).toHaveLength(4);
});

it('rolls a failed change back, and makes no later one', async () => {
  const { engine, apply, listNodes } = await setUp();
  engine.onExec = respondPerCommand(([verb]) => (verb === 'join' ? { exitCode: 1, stderr: 'no room\n' } : {}));
  await expect(apply('recipe: toy\nnodes: 4\n')).rejects.toMatchObject({ code: 'command/failed' });
  expect(await listNodes()).toEqual(['node-1', 'node-2']);
});

it('starts no change once the backend closes', async () => {
  const { labFiles, upload, preview, listNodes } = await setUp();
  const file = 'recipe: toy\nnodes: 4\n';
  const applying = labFiles.apply({ ...upload(file), fingerprint: (await preview(file)).fingerprint });
  await Promise.all([expect(applying).rejects.toMatchObject({ code: 'cancelled' }), labFiles.close()]);
  expect(await listNodes()).toHaveLength(2);
});

it('refuses a second apply while one runs', async () => {
  const { labFiles, upload, preview, listNodes } = await setUp();
  const file = 'recipe: toy\nnodes: 3\n';
  const application = { ...upload(file), fingerprint: (await preview(file)).fingerprint };
  const first = labFiles.apply(application);
  await expect(labFiles.apply(application)).rejects.toThrow('is being applied');
  await first;
  expect(await listNodes()).toHaveLength(3);
});

it('needs a choice for an action that an earlier apply did not finish', async () => {
  const { engine, preview, apply, listNodes } = await setUp();
  await writeAppliedActions(engine, 'a', { seq: 1, actions: [], interrupted: true });
  const file = 'recipe: toy\nthen:\n  - do: add-member\n';
  expect((await preview(file)).interruptedAction).toBe('add-member');
  await expect(apply(file)).rejects.toThrow('did not finish add-member');
  await apply(file, 'skip');
  expect(await listNodes()).toHaveLength(2);
  expect((await preview(file)).interruptedAction).toBeNull();
});
