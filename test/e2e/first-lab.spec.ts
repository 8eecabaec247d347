import { test, useApp } from './app.ts';
import { destroyFirstLab, playFirstLab } from './first-lab.ts';

const app = useApp();

test('the first lab of the README is deployed, used in a shell, broken, repaired and destroyed', async ({ page }) => {
  test.setTimeout(300_000);
  await app.open(page);
  const { name } = await playFirstLab(app, page, 120_000);
  await destroyFirstLab(page, name, 60_000);
});
