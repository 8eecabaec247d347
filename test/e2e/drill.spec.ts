import { expect, freshName, test, useApp } from './app.ts';
import { LabPage } from './lab-page.ts';
import { leaderOf, repairLab } from './runs.ts';
import { expectNoLostWrite } from './expect-no-loss.ts';

const app = useApp();
let name = '';

test.beforeAll(async () => {
  name = await app.deploy({ recipe: 'ovn-raft', name: freshName('drill') });
});

test('a drill that kills the leader shows the election, the failed writes and the new leader, and restarts the node', async ({
  page,
}) => {
  await repairLab(app.client, name);
  await app.open(page, `/lab/${name}`);
  const lab = new LabPage(page);
  await lab.ready();
  const leader = await leaderOf(app.client, name, 'nb');
  await lab.drill(leader, false);
  const panel = page.getByRole('complementary', { name: `Drill: kill ${leader}` });
  await expect(panel).toContainText('without an acknowledged write', { timeout: 60_000 });
  await expect(panel.locator('li').filter({ hasText: 'Last good write' })).toBeVisible();
  const next = await leaderOf(app.client, name, 'nb');
  await expect(panel.locator('li').filter({ hasText: `${next} leads` })).toBeVisible();
  await expect(panel.locator('li').filter({ hasText: 'First good write' })).toBeVisible();
  await expectNoLostWrite(panel);
  await expect(panel.getByRole('button', { name: 'Show in Results' })).toBeVisible();
  await expect(lab.node(leader)).toHaveAccessibleName(new RegExp(`^${leader}, killed`));
  await expect(lab.recorder).toContainText('OVN Northbound writes');
  await panel.getByRole('button', { name: `Start ${leader}` }).click();
  await lab.ready();
  await panel.getByRole('button', { name: 'Close the drill' }).click();
  await expect(panel).toHaveCount(0);
});
