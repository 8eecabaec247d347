import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { labelKeys } from '../../electron/engines/labels.ts';
import { NodeWorkStore } from '../../electron/core/labs/node-work-store.ts';
import { getSavedImageTag } from '../../electron/engines/snapshot-names.ts';
import { OpenChanges } from '../../electron/core/runs/recovery/open-changes.ts';
import { findOpenProof } from '../../electron/core/runs/snapshots/proof-snapshots.ts';
import { OpenTrials, createTrialRecordFiles } from '../../electron/features/trials/open-trials.ts';
import { createWritingCoordinator } from '../../electron/features/trials/writing/writing-coordinator.ts';
import type { RunView } from '../../shared/model/run.ts';
import { fastForward, useFastClock } from '../fakes/fast-clock.ts';
import { readAllReleaseRecordings, readReleaseRecording, recordingPath, type Release } from './recordings.ts';
import {
  releasedLabName,
  getReleasedLab,
  useCompatibilityBackend,
  type StoredLab,
  type StoredSnapshot,
} from './stored-lab.ts';

/** What a `kill -9` has left. */
interface Unfinished {
  readonly release: Release;
  readonly work: string;
  readonly recipe: string;
  /** The id of each node's container. */
  readonly containers: Readonly<Record<string, string>>;
  /** Of the record, in the state folder. */
  readonly path: string;
  readonly record: { readonly containers: readonly string[]; readonly retained?: readonly { readonly id: string }[] };
  /** The codes with which the release reported the interruption. */
  readonly warnings: readonly string[];
  /** The lab at that moment, and its snapshots, since 7ede9b109. */
  readonly lab?: StoredLab;
  readonly snapshots?: readonly StoredSnapshot[];
}

const backend = useCompatibilityBackend('unfinished');
const all = readAllReleaseRecordings<Unfinished>('unfinished', 'ea21df4a');
const findUnfinished = (work: string, release: Release) =>
  all.find((one) => one.work === work && one.release === release) ?? expect.fail('There is no recording.');

async function saveProofSnapshot(ids: readonly string[]): Promise<void> {
  const { volumes, listed } =
    readReleaseRecording<StoredSnapshot>('ea21df4a', 'open-proof')[0] ?? expect.fail('There is no recording.');
  // No process has this number.
  const owner = `"host":${JSON.stringify(hostname())},"pid":${2 ** 30}`;
  const record = (volumes.at(-1)?.labels[labelKeys.snapshotRecord] ?? '').replaceAll(
    /"host":"laptop","pid":\d+/g,
    owner,
  );
  await backend.save(listed.name, record, ids);
}

/** Loads the nodes that were left, and stores the record with their new ids and times. Returns that record. */
async function stage(unfinished: Unfinished): Promise<object> {
  const { release, work, recipe, containers, path, record, lab, snapshots = [] } = unfinished;
  const stored = lab ?? getReleasedLab(recipe, release);
  const nodes = stored.nodes.filter(({ labels }) => (labels[labelKeys.node] ?? '') in containers);
  const ids = await backend.load({ ...stored, nodes });
  if (work === 'proof') await saveProofSnapshot(ids);
  const loaded = (await backend.engine.list(releasedLabName)).nodes;
  for (const snapshot of snapshots) {
    const saved = loaded.filter(({ node }) => snapshot.listed.nodes.some(({ name }) => name === node));
    await backend.saveRecorded(
      snapshot,
      saved.map(({ id }) => id),
    );
  }
  const findLoaded = (oldId: string) =>
    loaded.find(({ node }) => containers[node] === oldId) ?? expect.fail(`There is no container ${oldId}.`);
  const staged = {
    ...record,
    containers: record.containers.map((id) => findLoaded(id).id).toSorted(),
    ...(record.retained && {
      retained: record.retained.map((one) => ({ ...one, id: findLoaded(one.id).id, since: findLoaded(one.id).since })),
    }),
  };
  await backend.restartWithState(async (folder) => {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), JSON.stringify(staged));
  }, release);
  return staged;
}

async function readRecord(path: string): Promise<unknown> {
  const { stateFolder, engine } = backend;
  const find = () => engine.list(releasedLabName);
  if (path.startsWith('changes/')) return new OpenChanges(stateFolder).findApplicable(releasedLabName, find);
  const trials = path.startsWith('writing/')
    ? createWritingCoordinator(stateFolder).openSessions
    : new OpenTrials(createTrialRecordFiles(stateFolder));
  return (await trials.find(releasedLabName, find))?.record;
}

it.each(all)('reads the whole record of a killed $work of $release, and warns as it did', async (unfinished) => {
  const staged = await stage(unfinished);
  expect(await readRecord(unfinished.path)).toMatchObject(staged);
  const { warnings } = await backend.client.call('lab.inspect', { lab: releasedLabName, usage: false });
  expect(warnings.map(({ code }) => code).filter((code) => code.endsWith('/interrupted'))).toEqual(unfinished.warnings);
});

it('does not have to restore the snapshot of a proof of ea21df4a, which has noted its kills', async () => {
  await saveProofSnapshot(await backend.load(getReleasedLab('postgres', 'ea21df4a')));
  expect(await findOpenProof(backend.engine, releasedLabName)).toMatchObject({ restores: false });
});

it('begins to finish a killed load of ea21df4a, and keeps the data from before it', async () => {
  useFastClock();
  await stage(findUnfinished('load', 'ea21df4a'));
  for (const { id } of (await backend.engine.list(releasedLabName)).nodes) await backend.engine.nodes.start(id);
  const { runId } = await fastForward(backend.client.call('lab.finish', { lab: releasedLabName }));
  let title = '';
  backend.client.subscribe('run', { runId }, (run) => (title = run.title));
  await expect.poll(() => title, { timeout: 20_000 }).toBe('Load etcd.db into demo');
  await backend.cancel(runId);
  const [earlier = 'missing'] = readdirSync(recordingPath('ea21df4a', 'state/earlier-data'));
  expect(existsSync(join(backend.stateFolder, 'earlier-data', earlier))).toBe(true);
});

/** Runs `finish` until it waits for servers, which fake nodes do not have. Returns the latest view of its run. */
async function beginToFinish(): Promise<() => RunView | undefined> {
  useFastClock();
  const { runId } = await fastForward(backend.client.call('lab.finish', { lab: releasedLabName }));
  let view: RunView | undefined;
  backend.client.subscribe('run', { runId }, (run) => (view = run));
  return () => view;
}

it.each([
  ['move', 'node-2', 1],
  ['rollback', 'node-3', 2],
])('continues a killed %s of 7ede9b109 with the new container, and keeps its old disks', async (work, node, count) => {
  const unfinished = findUnfinished(work, '7ede9b109');
  await stage(unfinished);
  const disks = (unfinished.snapshots ?? []).map(({ listed }) => listed).filter(({ name }) => name.startsWith('old-'));
  expect(disks).toHaveLength(count);
  const expectDisks = async () =>
    expect(await backend.quorate('snapshot', 'list')).toEqual(
      expect.arrayContaining(disks.map((disk) => ({ ...disk, bytes: 0 }))),
    );
  await expectDisks();
  const findNode = async () => (await backend.engine.list(releasedLabName)).nodes.find((one) => one.node === node);
  const id = (await findNode())?.id;

  const getRun = await beginToFinish();
  await expect.poll(findNode, { timeout: 20_000 }).toMatchObject({ id, state: 'running' });
  expect(getRun()).toMatchObject({ title: `Finish the upgrade of ${node}`, state: 'running' });
  await expectDisks();
});

it('knows which data a killed deploy of 7ede9b109 has yet to load', async () => {
  await stage(findUnfinished('deploy with data', '7ede9b109'));
  const inspect = () => backend.client.call('lab.inspect', { lab: releasedLabName, usage: false });
  const warning = { code: 'change/interrupted', message: expect.stringContaining('Load shop.sql into demo') as string };
  expect((await inspect()).warnings).toContainEqual(expect.objectContaining(warning));
  expect((await inspect()).request.data).toEqual(['/home/user/shop.sql']);
});

it('restores the disk of a node that 68284824 was replacing, and only that node', async () => {
  const { volumes, images, listed } =
    readReleaseRecording<StoredSnapshot>('68284824', 'replaced-disk')[0] ?? expect.fail('There is no recording.');
  const { engine } = backend;
  const stored = getReleasedLab('lxd', '68284824');
  const [, , oldId = ''] = await backend.load(stored);
  const snapshot = { lab: releasedLabName, name: listed.name };
  expect(images).toEqual([getSavedImageTag(snapshot, 'node-3')]);
  await backend.save(listed.name, volumes.at(-1)?.labels[labelKeys.snapshotRecord] ?? '', [oldId]);
  await engine.nodes.remove(oldId);
  const before = (await engine.list(releasedLabName)).nodes;
  expect(await backend.quorate('snapshot', 'list')).toMatchObject([{ ...listed, bytes: 0 }]);

  await backend.quorate('snapshot', 'restore', releasedLabName, listed.name, '--yes');
  expect((await engine.list(releasedLabName)).nodes).toMatchObject([
    ...before,
    { node: 'node-3', labels: stored.nodes[2]?.labels },
  ]);
});

it('sees the work of a process of 68284824 on a node, while that process runs', async () => {
  const file = 'work/demo.json';
  const { process: owner, ...work } = JSON.parse(readFileSync(recordingPath('68284824', `state/${file}`), 'utf8')) as {
    process: object;
  };
  await backend.restartWithState(undefined, '68284824');
  const store = new NodeWorkStore(backend.stateFolder);
  expect(await store.read(releasedLabName)).toBeNull();
  const running = { ...owner, host: hostname(), pid: process.ppid, at: Date.now() };
  await writeFile(join(backend.stateFolder, file), JSON.stringify({ ...work, process: running }));
  expect(await store.read(releasedLabName)).toEqual({ ...work, isOtherProcess: true });
});
