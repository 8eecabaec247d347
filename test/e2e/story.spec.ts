import { writeFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { sampleChoices } from '../runner/sample.ts';
import { expect, freshName, test, useApp } from './app.ts';
import { startBusyProcesses } from './busy.ts';
import { LabPage } from './lab-page.ts';
import { finished } from './runs.ts';
import { listBreaks, logViews, playStory, storyRecipes } from './story.ts';

const app = useApp();
const slow = { timeout: 180_000 };

let stopBusyProcesses = (): void => undefined;
test.afterEach(() => stopBusyProcesses());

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
        stopBusyProcesses = startBusyProcesses(load === 'busy' ? availableParallelism() : 0, 1_200_000);
        for (const one of listBreaks(recipe))
          await test.step(one.name, () => playStory(app.client, page, lab, recipe, one));
      } finally {
        await stopLogging();
        await writeFile(test.info().outputPath('screen.log'), await page.locator('body').ariaSnapshot());
        await finished(app.client, (await app.client.call('lab.destroy', { lab })).runId);
      }
    });
