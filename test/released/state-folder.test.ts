import { copyFileSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { Preferences } from '../../electron/desktop/preferences.ts';
import { Results } from '../../electron/features/trials/results.ts';
import { PreflightStore } from '../../electron/engines/docker/preflight/store.ts';
import { LabStore } from '../../electron/engines/routing/lab-store.ts';
import { createFolder } from '../fakes/layers.ts';
import { readReleaseRecording, recordingPath, releases } from './recordings.ts';

// `trials.test.ts` has those of 19e4a0b2.
it.each(releases.slice(0, 2))('reads the drills of %s', async (release) => {
  // The releases wrote a result a second time when its node was back.
  const [drill] = readReleaseRecording<object>(release, 'drills');
  expect(new Results(recordingPath(release, '')).figuresByKind.drill.list()).toMatchObject([drill]);
});

it.each([
  ['57292c8', 'engines'],
  ['19e4a0b2', 'state/engines'],
] as const)('reads which labs an engine had for %s', async (release, folder) => {
  const text = readFileSync(recordingPath(release, `${folder}/docker.json`), 'utf8');
  const { nodes, networks } = JSON.parse(text) as Record<string, unknown>;
  const labs = await new LabStore(recordingPath(release, folder)).read();
  expect(labs.get('docker')).toMatchObject({ nodes, networks });
});

it('reads the preferences of the desktop app of 68284824', async () => {
  const preferences = new Preferences(recordingPath('68284824', 'state'), (error) => expect.fail(String(error)));
  await preferences.load();
  expect(preferences.values).toMatchObject(
    JSON.parse(readFileSync(recordingPath('68284824', 'state/desktop.json'), 'utf8')) as object,
  );
});

it('reads the result of a preflight check of 7ede9b109', async () => {
  const findFile = (state: string) => join(state, 'preflight', readdirSync(join(state, 'preflight')).join());
  const recorded = findFile(recordingPath('7ede9b109', 'state'));
  const result = JSON.parse(readFileSync(recorded, 'utf8')) as { configuration: string };
  // The name of the file is a hash of the engine's identity, which is not recorded.
  const subject = { identity: 'engine', configuration: result.configuration };
  const state = createFolder({});
  await new PreflightStore(state).write(subject, { checks: [], image: '' });
  copyFileSync(recorded, findFile(state));
  expect(await new PreflightStore(state).read(subject)).toEqual(result);
});
