import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { exitCodeOf } from '../../electron/cli/process/exit-code.ts';
import type { NetworkSpec, NodeSpec } from '../../electron/engines/specs.ts';
import { label } from '../../electron/engines/labels.ts';
import { EngineWatch } from '../../electron/engines/routing/engine-watch.ts';
import { recordVolume, savedImage, savedVolume } from '../../electron/engines/snapshot-names.ts';
import { directClient } from '../../electron/rpc/direct-client.ts';
import { createWorkbench, type Workbench } from '../../electron/workbench.ts';
import { toWireError } from '../../shared/errors.ts';
import type { Snapshot } from '../../shared/model/snapshot.ts';
import { commandLine } from '../fakes/cli/command-line.ts';
import { FakeEngine } from '../fakes/engines/fake-engine.ts';
import { missingKeys } from './missing-keys.ts';
import { ofAllReleases, printedFor, recorded } from './recordings.ts';

interface StoredLab {
  readonly recipe: string;
  readonly networks: readonly Pick<NetworkSpec, 'name' | 'subnet' | 'internal' | 'labels'>[];
  readonly nodes: readonly Required<Pick<NodeSpec, 'name' | 'labels' | 'networks' | 'volumes'>>[];
}

interface StoredSnapshot {
  readonly recipe: string;
  readonly volumes: readonly Pick<NodeSpec, 'name' | 'labels'>[];
  readonly images: readonly string[];
  readonly listed: Snapshot;
}

const lab = 'demo';
const { signal } = new AbortController();
/** Not a temporary folder, since a cancelled run can write its history after the test has ended. */
const folder = join(import.meta.dirname, '..', 'output', 'released-state');
let engine: FakeEngine;
let workbench: Workbench;
const client = directClient(() => workbench.handlers);

beforeEach(async () => {
  vi.stubEnv('XDG_STATE_HOME', folder);
  engine = new FakeEngine();
  const detected = { health: await engine.health(), engine, close: () => Promise.resolve() };
  workbench = createWorkbench({ watch: new EngineWatch(() => Promise.resolve(detected)) });
});

afterEach(async () => {
  await workbench.close();
  vi.unstubAllEnvs();
});

/** Puts the objects of a lab into the engine. Its nodes are stopped, so that nothing waits for their response. Returns their ids. */
async function load({ networks, nodes }: StoredLab): Promise<string[]> {
  engine.imageTags.add('released');
  for (const network of networks)
    await engine.networks.create({ ...network, lab, role: network.labels['io.quorate.role'] ?? '' }, signal);
  const rest = { lab, image: 'released', needs: [], memoryMiB: 256, pids: 512, environment: {} };
  const ids = [];
  for (const node of nodes) {
    const id = await engine.nodes.create({ ...node, ...rest, node: node.labels['io.quorate.node'] ?? '' }, signal);
    await engine.nodes.start(id);
    await engine.nodes.stop(id, 0);
    ids.push(id);
  }
  return ids;
}

async function quorate(...words: readonly string[]): Promise<unknown> {
  const { code, error, stdout } = await commandLine({ client, engine }, ...words, '--json');
  expect({ code, error }).toEqual({ code: 0, error: null });
  return JSON.parse(stdout);
}

const labs = ofAllReleases<StoredLab>('labs');
const latest = (recipe: string) => labs.findLast((one) => one.recipe === recipe) ?? expect.fail(`No lab of ${recipe}.`);

it.each(labs)('opens, reconnects and destroys a lab of $recipe from $release', async (stored) => {
  const { recipe, networks, nodes } = stored;
  await load(stored);
  const owner = networks[0]?.labels['io.quorate.owner'];
  expect(await quorate('list')).toMatchObject([{ name: lab, recipe, ...(owner && { owner: { name: owner } }) }]);
  expect(await quorate('inspect', lab)).toMatchObject({
    request: JSON.parse(networks[0]?.labels['io.quorate.spec'] ?? '') as unknown,
    networks: networks.map(({ name, subnet }) => ({ name, subnet })),
    nodes: nodes.map((node) => ({
      name: node.labels['io.quorate.node'],
      cut: false,
      addresses: node.networks.map(({ name, address }) => ({ network: name, address })),
    })),
  });
  expect(await quorate('script', lab)).toMatchObject({ script: expect.stringContaining(`${lab}-node-2`) as string });

  const attached = async () => (await engine.list(lab)).nodes[0]?.attached;
  const before = await attached();
  await quorate('start', lab, 'node-1');
  await quorate('cut', lab, 'node-1');
  expect(await attached()).toEqual([]);
  await quorate('restore', lab, 'node-1');
  expect(await attached()).toEqual(before);

  await quorate('destroy', lab, '--yes');
  expect([await engine.list(), await engine.volumes.list(lab)]).toMatchObject([{ nodes: [], networks: [] }, []]);
});

it.each([
  ['recipes', 'ovn-raft', []],
  ['list', 'ovn-raft', []],
  ['script', 'ovn-raft', [lab]],
  ['kill', 'ovn-raft', [lab, 'node-1']],
  ['cut', 'ovn-raft', [lab, 'node-1']],
  ['restore', 'ovn-raft', [lab, 'node-1']],
  ['destroy', 'ovn-raft', [lab, '--yes']],
  ['files', 'lxd', [lab]],
])('prints all released keys for %s', async (command, recipe, words) => {
  const [first = ''] = await load(latest(recipe));
  if (words.includes('node-1')) await engine.nodes.start(first);
  const released = printedFor(command, recipe);
  expect(released).toHaveLength(2);
  expect(missingKeys(released, await quorate(command, ...words))).toEqual([]);
});

const snapshots = recorded<StoredSnapshot>('57292c8', 'snapshots');
const saved = { lab, name: 'saved' };

it.each(snapshots)('looks for the parts of a snapshot of $recipe under their names', ({ recipe, volumes, images }) => {
  const { nodes } = latest(recipe);
  expect(images).toEqual(nodes.map(({ labels }) => savedImage(saved, labels[label.node] ?? '')));
  const own = { [label.snapshotOf]: lab, [label.snapshot]: saved.name };
  expect(volumes).toEqual([
    ...nodes.flatMap((node) =>
      node.volumes.map(({ name }) => ({
        name: savedVolume(name, saved),
        labels: { ...own, [label.copyOf]: name, [label.node]: node.labels[label.node] },
      })),
    ),
    { name: recordVolume(saved), labels: { ...own, [label.record]: expect.any(String) as string } },
  ]);
});

it.each(snapshots)('lists a snapshot of $recipe, and creates its lab again', async ({ recipe, volumes, listed }) => {
  const stored = latest(recipe);
  await engine.snapshots.begin(saved, volumes.at(-1)?.labels[label.record] ?? '');
  for (const id of await load(stored)) await engine.snapshots.save(id, saved, signal);
  await quorate('destroy', lab, '--yes', '--keep-snapshots');
  expect(await quorate('snapshot', 'list')).toMatchObject([{ ...listed, bytes: 0 }]);

  // The restore then waits for leaders, which fake nodes never elect.
  const { runId } = await client.call('snapshot.restore', saved);
  await expect
    .poll(() => engine.list(lab), { timeout: 10_000 })
    .toMatchObject({
      networks: stored.networks.map(({ name, subnet }) => ({ name, subnet })),
      nodes: stored.nodes.map(({ name, labels }) => ({ name, labels, state: 'running' })),
    });
  expect(await engine.volumes.list(lab)).toEqual(stored.nodes.flatMap((node) => node.volumes.map(({ name }) => name)));
  await client.call('run.cancel', { runId });
  await new Promise<void>((resolve) => {
    client.subscribe(
      'run',
      { runId },
      ({ endedAt }) => endedAt === null || resolve(),
      () => resolve(),
    );
  });
});

it.each(ofAllReleases<{ line: string; exitCode: number }>('exit-codes'))(
  'ends $line with the exit code of $release',
  async ({ line, exitCode }) => {
    const { error } = await commandLine({ client, engine }, ...line.split(' '));
    expect(exitCodeOf(toWireError(error).code)).toBe(exitCode);
  },
);
