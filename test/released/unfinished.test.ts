import { existsSync, readdirSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { labelKeys } from '../../electron/engines/labels.ts';
import { OpenChanges } from '../../electron/core/runs/recovery/open-changes.ts';
import { findOpenProof } from '../../electron/core/runs/snapshots/proof-snapshots.ts';
import { OpenTrials, createTrialRecordFiles } from '../../electron/features/trials/open-trials.ts';
import { createWritingCoordinator } from '../../electron/features/trials/writing/writing-coordinator.ts';
import { fastForward, useFastClock } from '../fakes/fast-clock.ts';
import { readReleaseRecording, recordingPath } from './recordings.ts';
import { releasedLabName, getReleasedLab, useCompatibilityBackend, type StoredSnapshot } from './stored-lab.ts';

/** What a `kill -9` has left. */
interface Unfinished {
  readonly work: string;
  readonly recipe: string;
  /** The id of each node's container. */
  readonly containers: Readonly<Record<string, string>>;
  /** Of the record, in the state folder. */
  readonly path: string;
  readonly record: object;
  /** The codes with which the release reported the interruption. */
  readonly warnings: readonly string[];
}

const release = 'ea21df4a';
const backend = useCompatibilityBackend('unfinished');
const all = readReleaseRecording<Unfinished>(release, 'unfinished');

async function saveProofSnapshot(ids: readonly string[]): Promise<void> {
  const { volumes, listed } =
    readReleaseRecording<StoredSnapshot>(release, 'open-proof')[0] ?? expect.fail('There is no recording.');
  // No process has this number.
  const owner = `"host":${JSON.stringify(hostname())},"pid":${2 ** 30}`;
  const record = (volumes.at(-1)?.labels[labelKeys.snapshotRecord] ?? '').replaceAll(
    /"host":"laptop","pid":\d+/g,
    owner,
  );
  await backend.save(listed.name, record, ids);
}

/** Loads the nodes that were left, and stores the record with their new ids. Returns that record. */
async function stage({ work, recipe, containers, path, record }: Unfinished): Promise<object> {
  const stored = getReleasedLab(recipe, release);
  const nodes = stored.nodes.filter(({ labels }) => (labels[labelKeys.node] ?? '') in containers);
  const ids = await backend.load({ ...stored, nodes });
  if (work === 'proof') await saveProofSnapshot(ids);
  const staged = { ...record, containers: ids.toSorted() };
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

it.each(all)('reads the whole record of a killed $work of ea21df4a, and warns as it did', async (unfinished) => {
  const staged = await stage(unfinished);
  expect(await readRecord(unfinished.path)).toMatchObject(staged);
  const { warnings } = await backend.client.call('lab.inspect', { lab: releasedLabName, usage: false });
  expect(warnings.map(({ code }) => code).filter((code) => code.endsWith('/interrupted'))).toEqual(unfinished.warnings);
});

it('does not have to restore the snapshot of a proof of ea21df4a, which has noted its kills', async () => {
  await saveProofSnapshot(await backend.load(getReleasedLab('postgres', release)));
  expect(await findOpenProof(backend.engine, releasedLabName)).toMatchObject({ restores: false });
});

it('begins to finish a killed load of ea21df4a, and keeps the data from before it', async () => {
  useFastClock();
  await stage(all.find(({ work }) => work === 'load') ?? expect.fail('There is no recording.'));
  for (const { id } of (await backend.engine.list(releasedLabName)).nodes) await backend.engine.nodes.start(id);
  const { runId } = await fastForward(backend.client.call('lab.finish', { lab: releasedLabName }));
  let title = '';
  backend.client.subscribe('run', { runId }, (run) => (title = run.title));
  await expect.poll(() => title, { timeout: 20_000 }).toBe('Load etcd.db into demo');
  await backend.cancel(runId);
  const [earlier = 'missing'] = readdirSync(recordingPath(release, 'state/earlier-data'));
  expect(existsSync(join(backend.stateFolder, 'earlier-data', earlier))).toBe(true);
});
