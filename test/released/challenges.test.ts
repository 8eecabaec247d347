import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openChallengeRecords } from '../../electron/features/challenges/record.ts';
import { fastForward, useFastClock } from '../fakes/fast-clock.ts';
import { readReleaseRecording, type Release } from './recordings.ts';
import { releasedLabName, getReleasedLab, useCompatibilityBackend } from './stored-lab.ts';

const backend = useCompatibilityBackend('challenges');
const [waitsForWarning = {}, testsLoss = {}] = readReleaseRecording<object>('68284824', 'busy-challenges');

/** Loads the lab of a challenge, and restarts the backend with its record. Returns the ids of the nodes. */
async function stage(release: Release, record: object): Promise<string[]> {
  const ids = await backend.load(getReleasedLab('etcd', release));
  const store = (folder: string) => writeFile(join(folder, 'challenges.jsonl'), `${JSON.stringify(record)}\n`);
  await backend.restartWithState(store, release);
  expect(openChallengeRecords(backend.stateFolder).list()).toEqual([record]);
  return ids;
}

const challenges = (['ea21df4a', '68284824'] as const).flatMap((release) =>
  readReleaseRecording<object>(release, 'challenges').map((record) => ({ release, ...record })),
);

it.each(challenges)(
  'continues a challenge of $release, with its answer and the commands that were typed',
  async ({ release, ...record }) => {
    await stage(release, record);
    expect(await backend.quorate('inspect', releasedLabName)).toMatchObject({ concealed: true });
    expect([await backend.quorate('challenge', 'give-up', releasedLabName)]).toMatchObject(
      readReleaseRecording(release, 'given-up'),
    );
  },
);

it('continues a challenge of 68284824 that still waits for its warning', async () => {
  expect(waitsForWarning).toHaveProperty('setUp.noticeBy');
  await stage('68284824', waitsForWarning);
  expect(await backend.quorate('inspect', releasedLabName)).toMatchObject({ concealed: true });
});

it('reconnects the node that a killed check of 68284824 has disconnected', async () => {
  useFastClock();
  const { engine } = backend;
  const ids = await stage('68284824', testsLoss);
  for (const id of ids) await engine.nodes.start(id);
  await engine.nodes.disconnect(ids[1] ?? '', 'demo-mgmt');
  await fastForward(backend.quorate('challenge', 'give-up', releasedLabName));
  expect((await engine.list(releasedLabName)).nodes.map((node) => node.attachedNetworks.length)).toEqual([1, 1, 1]);
});
