import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { Results } from '../../electron/trials/results.ts';
import { LabStore } from '../../electron/engines/routing/lab-store.ts';
import { recorded, recordingPath, releases } from './recordings.ts';

it.each(releases)('reads the drills of %s', async (release) => {
  // The releases wrote a result a second time when its node was back.
  const [drill] = recorded<object>(release, 'drills');
  expect(new Results(recordingPath(release, '')).drills.list()).toMatchObject([drill]);
});

it('reads which labs an engine had for 57292c8', async () => {
  const text = readFileSync(recordingPath('57292c8', 'engines/docker.json'), 'utf8');
  const { nodes, networks } = JSON.parse(text) as Record<string, unknown>;
  const labs = await new LabStore(recordingPath('57292c8', 'engines')).read();
  expect(labs.get('docker')).toMatchObject({ nodes, networks });
});
