import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { recipes } from '../../electron/products/index.ts';
import { checkFile } from '../../electron/backend/check-file.ts';
import { readWalkthrough } from '../../electron/features/walkthroughs/parsing/read-walkthrough.ts';
import { readExperiment } from '../../electron/features/trials/experiment/file/read-experiment.ts';
import { quorateRecipes } from '../fakes/quorate-recipes.ts';
import { readAllReleaseRecordings, withRecordedFilePaths } from './recordings.ts';

/**
 * Each JSON file is what the commit 57292c8 made of the file with its name. Never write them again with a later
 * version.
 */
const fixture = (name: string) => readFileSync(new URL(`../fixtures/released/${name}`, import.meta.url), 'utf8');

it('reads a walkthrough as the release did, with the ids that stored progress has', () => {
  expect(readWalkthrough(fixture('walkthrough.md'), recipes)).toMatchObject({
    problems: [],
    warnings: [],
    // The recording has the words that the model had for a reconnection and an action.
    walkthrough: JSON.parse(
      fixture('walkthrough.json')
        .replace('"action":"restore"', '"action":"reconnect"')
        .replace('"verb":"flow","flow":', '"verb":"do","id":'),
    ) as unknown,
  });
});

it('reads a lab file as the release did', () => {
  expect(checkFile({ text: fixture('lab.quorate.yaml'), note: null }, 'lab.quorate.yaml', recipes)).toMatchObject({
    problems: [],
    lab: JSON.parse(fixture('lab.json')) as unknown,
  });
});

it.each(readAllReleaseRecordings<{ file: string; lab?: object; experiment?: object }>('files', '68284824'))(
  'reads $file as $release did',
  ({ release, file, lab: parsed = null, experiment }) => {
    const text = withRecordedFilePaths(release, fixture(`${release}/files/${file}`));
    const lab: unknown = JSON.parse(withRecordedFilePaths(release, JSON.stringify(parsed)));
    expect(checkFile({ text, note: null }, file, quorateRecipes)).toMatchObject({ problems: [], lab });
    if (experiment !== undefined) expect(readExperiment(text).experiment).toMatchObject(experiment);
  },
);
