import { expect, freshName, test, useApp } from './app.ts';
import { LabPage } from './lab-page.ts';

const app = useApp();

test('a zone that Break kills is one fault, has the forecast effect, and takes one repair', async ({ page }, info) => {
  const name = await app.deploy({ recipe: 'ovn-raft', name: freshName('zones'), zones: 'east=2,west=1' });
  await app.open(page, `/lab/${name}`);
  const lab = new LabPage(page);
  await expect(lab.verdict).toHaveText('Can lose any 1 node, but not east');
  await expect(page.getByRole('group', { name: 'Zone east' })).toContainText('If east fails, writes stop');
  await page.getByRole('switch', { name: 'Keep writing' }).click();
  await expect(lab.strip).toContainText(/acknowledged\s*[1-9]/);

  await page.getByRole('button', { name: 'Break', exact: true }).click();
  await page.getByRole('menuitemradio', { name: /^east/ }).click();
  await page.getByRole('menuitem', { name: 'Kill…' }).click();
  await lab.agree(page.getByRole('dialog', { name: 'Kill zone east?' }));
  await expect(lab.verdict).toContainText('no quorum');
  await expect(lab.incident).toContainText('Writes have stopped');
  for (const colorScheme of ['light', 'dark'] as const)
    for (const width of [1024, 1440]) {
      await page.emulateMedia({ colorScheme });
      await page.setViewportSize({ width, height: width === 1024 ? 700 : 900 });
      await page.screenshot({ path: info.outputPath(`${colorScheme}-${width}.png`), animations: 'disabled' });
    }
  await expect(lab.incident.getByText(/You killed/)).toHaveText([/east/]);

  await lab.incident
    .getByRole('button', { name: /^Start/ })
    .first()
    .click();
  await expect(lab.verdict).toHaveText('Can lose any 1 node, but not east', { timeout: 30_000 });
});
