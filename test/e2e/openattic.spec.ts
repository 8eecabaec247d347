import { expect, freshName, test, useApp } from './app.ts';
import { inNode } from './docker.ts';
import { deployNamed, deployed } from './home-page.ts';
import { LabPage } from './lab-page.ts';
import { finished } from './runs.ts';

const app = useApp();

test('hosts with one database pass commands on, go blind without it, and recover with a standby', async ({
  page,
}, info) => {
  test.setTimeout(300_000);
  const name = freshName('attic');
  await app.open(page);
  await deployNamed(page, 'openATTIC pattern', name);
  app.made(name);
  const lab = new LabPage(page);
  await deployed(page);
  await expect(lab.strip).toContainText('1 primary, no standby · no failover');
  await expect(lab.node('node-2')).toHaveAccessibleName(/^node-2, running/);
  await expect(lab.node('node-2')).not.toContainText('not a member');

  const act = async (node: string, title: RegExp) => {
    await lab.select(node);
    await lab.side.getByRole('button', { name: `Actions on ${node}` }).click();
    await page.getByRole('menuitem', { name: title }).click();
    const steps = page.getByRole('region', { name: title });
    const confirm = page.getByRole('dialog').getByRole('button', { name: title });
    await expect(steps.or(confirm)).toBeVisible();
    if (await confirm.isVisible()) await confirm.click();
    await expect(steps).toContainText(': Done', { timeout: 60_000 });
    await steps.getByRole('button', { name: 'Close the steps' }).click();
  };

  const shell = await lab.openShell('node-2');
  await shell.type('oaconfig pools create pool1 500 openattic01.yourdomain.com');
  await shell.says('Done by openattic01');
  await expect(lab.node('node-1')).toHaveAccessibleName(/1 pool/);

  const { runId } = await app.client.call('snapshot.take', { lab: name, name: 'working' });
  await finished(app.client, runId);
  await shell.type("sed -i 's/^password.*/password = wrong/' /etc/openattic/database.ini; oaconfig install");
  await shell.says('password authentication failed');
  await finished(app.client, (await app.client.call('snapshot.restore', { lab: name, name: 'working' })).runId);
  await shell.says('This is a new shell');
  expect(await shell.ask('oaconfig pools | grep -c pool1')).toBe('1');

  await act('node-2', /^Add a standby/);
  await lab.agree(await lab.breakNode('node-1', 'Kill'));
  await expect(lab.verdict).toHaveText('Database has no primary');
  await lab.incident.getByRole('button', { name: 'Show the incident' }).click();
  await expect(lab.incident).toContainText('node-2 cannot reach the shared database');
  await page.screenshot({ path: info.outputPath('blind.png') });

  await act('node-2', /^Promote/);
  await expect(lab.strip).toContainText('node-2 is the primary');
  expect(await inNode(name, 'node-2', 'oaconfig', 'pools')).toContain('pool1');

  await app.client.call('node.act', { lab: name, node: 'node-1', action: 'start' });
  await expect(lab.verdict).toContainText(/split/i);
  await act('node-1', /^Make .* a standby/);
  await expect(lab.strip).toContainText('1 primary, 1 standby');
});
