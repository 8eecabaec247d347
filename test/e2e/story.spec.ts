import { spawn, type ChildProcess } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { sampleChoices } from '../runner/sample.ts';
import { expect, freshName, test, useApp } from './app.ts';
import { LabPage } from './lab-page.ts';
import { finished } from './runs.ts';
import { listBreaks, logViews, playStory, storyRecipes } from './story.ts';

const app = useApp();
const slow = { timeout: 180_000 };

const burners: ChildProcess[] = [];
test.afterEach(() => {
  for (const burner of burners.splice(0)) burner.kill();
});

for (const recipe of sampleChoices('story', storyRecipes))
  for (const load of ['idle', 'busy'])
    test(`${recipe}, ${load}: the card tells each fault and its repair as one story`, async ({ page }) => {
      test.setTimeout(1_200_000);
      const lab = await app.deploy({ recipe, name: freshName('story') });
      const stopLogging = logViews(app.client, lab);
      try {
        await app.open(page, `/lab/${lab}`);
        await page.getByRole('switch', { name: 'Keep writing' }).click();
        await expect(new LabPage(page).strip).toContainText(/acknowledged\s*\d\d/, slow);
        for (let count = load === 'busy' ? availableParallelism() : 0; count > 0; count--)
          burners.push(
            spawn(process.execPath, ['-e', 'for (const end = Date.now() + 1_200_000; Date.now() < end; );']),
          );
        for (const one of listBreaks(recipe))
          await test.step(one.name, () => playStory(app.client, page, lab, recipe, one));
      } finally {
        await stopLogging();
        await writeFile(test.info().outputPath('screen.log'), await page.locator('body').ariaSnapshot());
        await finished(app.client, (await app.client.call('lab.destroy', { lab })).runId);
      }
    });
