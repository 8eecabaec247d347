import { expect, freshName, test, useApp } from './app.ts';
import { inNode } from './docker.ts';
import { LabPage } from './lab-page.ts';
import { leaderOf } from './runs.ts';

const app = useApp();
const nodes = ['node-1', 'node-2', 'node-3'];

test('when the promoted node of a Pacemaker lab is killed, the virtual IP address moves to the card of the next one', async ({
  page,
}) => {
  const name = await app.deploy({ recipe: 'ovn-pacemaker', name: freshName('pacemaker') });
  await app.open(page, `/lab/${name}`);
  const lab = new LabPage(page);
  await lab.ready();
  const promoted = await leaderOf(app.client, name, 'nb');
  const others = nodes.filter((node) => node !== promoted);
  const held = (node: string) =>
    lab
      .node(node)
      .getByTitle(/^VirtualIP /)
      .locator('code');
  const address = (await held(promoted).textContent())?.trim() ?? '';
  expect(await inNode(name, promoted, 'ip', '-4', '-o', 'address', 'show')).toContain(`inet ${address}/`);
  await expect(lab.cell('Corosync membership')).toContainText('3 of 3 voting · can lose 1');
  await expect(lab.cell('OVN Northbound')).toContainText('1 active, 2 backups · promotion by Pacemaker');
  await expect(lab.node(promoted)).toHaveAccessibleName(/OVN NB active/);

  await lab.breakNode(promoted, 'Kill');
  await page
    .getByRole('dialog')
    .getByRole('button', { name: `Kill ${promoted}` })
    .click();
  await expect(lab.cell('OVN Northbound')).toContainText(new RegExp(`(${others.join('|')}) is active`), {
    timeout: 60_000,
  });
  const next = await leaderOf(app.client, name, 'nb');
  await expect(held(next)).toHaveText(address, { timeout: 30_000 });
  await expect(held(promoted)).toHaveCount(0);
  expect(await inNode(name, next, 'ip', '-4', '-o', 'address', 'show')).toContain(`inet ${address}/`);
  await expect(lab.cell('Corosync membership')).toContainText('2 of 3 voting · can lose 0');
  await lab.select(next);
  await expect(lab.side).toContainText(`${next} has the highest promotion score`);
  await expect(lab.side).toContainText(`${promoted} is OFFLINE`);
});
