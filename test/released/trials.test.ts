import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { labelKeys } from '../../electron/engines/labels.ts';
import { listLabLinks } from '../../shared/links/reach.ts';
import { fastForward, useFastClock } from '../fakes/fast-clock.ts';
import { readReleaseRecording, recordingPath } from './recordings.ts';
import {
  actAsOwner,
  releasedLabName,
  getReleasedLab,
  useCompatibilityBackend,
  type StoredLab,
  type StoredSnapshot,
} from './stored-lab.ts';

const backend = useCompatibilityBackend('trials');
const { client, quorate } = backend;
const postgres = getReleasedLab('postgres', '19e4a0b2');
const stateFile = (name: string) => readFileSync(recordingPath('19e4a0b2', join('state', name)), 'utf8');
const [drill, ...experiments] = readReleaseRecording<object>('19e4a0b2', 'state/drills');

/** The last value that a topic has sent. */
function watch(topic: 'results' | 'history'): () => unknown {
  let last: unknown;
  client.subscribe(topic, topic === 'history' ? { lab: releasedLabName } : {}, (value) => (last = value));
  return () => last;
}

it('lists the drills and experiments of 19e4a0b2, and prints a whole report', async () => {
  await backend.restartWithState();
  await expect
    .poll(watch('results'), { timeout: 10_000 })
    .toMatchObject([
      ...experiments.toReversed().map((figures) => ({ kind: 'experiment', figures })),
      { kind: 'drill', figures: drill },
    ]);
  expect(await quorate('report')).toEqual(experiments.toReversed());
  expect(await quorate('report', '585fc921')).toEqual(JSON.parse(stateFile('experiments/585fc921.json')));
});

it('shows the command history of 19e4a0b2, with the experiment that was killed', async () => {
  await backend.load(postgres);
  const entries = readReleaseRecording<{ title: string; state: string; rows: { lines: string[] }[] }>(
    '19e4a0b2',
    'state/history/demo',
  );
  // No process has this number.
  const history = stateFile('history/demo.jsonl').replaceAll(/"pid":\d+/g, `"pid":${2 ** 30}`);
  await backend.restartWithState((folder) => writeFile(join(folder, 'history', 'demo.jsonl'), history));
  await expect.poll(watch('history'), { timeout: 10_000 }).toMatchObject({
    entries: entries.map(({ title, state, rows }) => ({
      title,
      state: state === 'running' ? 'interrupted' : state,
      rows: rows.map(({ lines }) => ({ lines })),
    })),
  });
});

it('ends the faults of an experiment of 19e4a0b2 that was killed', async () => {
  useFastClock();
  const { engine } = backend;
  const ids = await backend.load(postgres);
  const open = JSON.parse(stateFile('experiments/open/demo.json')) as { links: { until?: number }[] };
  const record = JSON.stringify({ ...open, containers: ids });
  await backend.restartWithState((folder) => writeFile(join(folder, 'experiments', 'open', 'demo.json'), record));
  expect(await quorate('inspect', releasedLabName)).toMatchObject({
    warnings: expect.arrayContaining([expect.objectContaining({ code: 'experiment/interrupted' })]) as unknown,
  });

  for (const id of ids) await engine.nodes.start(id);
  await engine.nodes.pause(ids[2] ?? '');
  const { runId } = await fastForward(client.call('lab.finish', { lab: releasedLabName }));
  const now = async () => {
    const { nodes, networks } = await engine.list(releasedLabName);
    const links = listLabLinks({ networks: networks.map((network) => ({ ...network, role: 'mgmt' })) });
    return { states: nodes.map(({ state }) => state), links: links.filter(({ until }) => until === undefined) };
  };
  await expect.poll(now, { timeout: 20_000 }).toEqual({
    states: ['running', 'running', 'running'],
    links: open.links.filter(({ until }) => until === undefined),
  });
  // Its end cannot be cancelled, and waits for servers that fake nodes do not have.
  let hasEnded = false;
  void backend.cancel(runId).then(() => (hasEnded = true));
  while (!hasEnded) await vi.advanceTimersByTimeAsync(5000);
});

it('ends a proof of 19e4a0b2 that was killed, and keeps its snapshot without restoring it', async () => {
  actAsOwner();
  const [proof] = readReleaseRecording<StoredSnapshot & { lab: StoredLab }>('19e4a0b2', 'open-proof');
  const { volumes, listed, lab: stored } = proof ?? expect.fail('There is no recording.');
  const record = (volumes.at(-1)?.labels[labelKeys.snapshotRecord] ?? '').replace(
    /"host":"laptop","pid":\d+/,
    `"host":${JSON.stringify(hostname())},"pid":${2 ** 30}`,
  );
  const ids = await backend.load(stored);
  await backend.save(listed.name, record, ids);
  expect(await quorate('snapshot', 'list')).toEqual([{ ...listed, proof: true, bytes: 0 }]);
  expect(await quorate('inspect', releasedLabName)).toMatchObject({
    warnings: expect.arrayContaining([expect.objectContaining({ code: 'proof/interrupted' })]) as unknown,
    repairs: [{ command: `quorate finish ${releasedLabName}` }],
  });

  await client.call('lab.finish', { lab: releasedLabName });
  await expect
    .poll(() => quorate('snapshot', 'list'), { timeout: 20_000 })
    .toEqual([{ ...listed, proof: undefined, bytes: 0 }]);
  const { nodes } = await backend.engine.list(releasedLabName);
  expect(nodes.map(({ id, state }) => [id, state])).toEqual(ids.map((id) => [id, 'running']));
});
