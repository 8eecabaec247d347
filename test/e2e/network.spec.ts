import { expect, freshName, test, useApp } from './app.ts';
import { inNode } from './docker.ts';
import { LabPage } from './lab-page.ts';
import { drawn } from './lab/network.ts';

const app = useApp();

test('a real network is drawn, traced and explained by commands that work, and its gateway moves, as the logs say', async ({
  page,
}) => {
  test.setTimeout(300_000);
  const name = await app.deploy({ recipe: 'ovn-raft', name: freshName('network'), settings: { example: true } });
  await app.open(page, `/lab/${name}`);
  const lab = new LabPage(page);
  const button = (title: string) => page.getByRole('button', { name: title, exact: true });
  await lab.ready();
  await button('Network').click();

  await drawn(page, 'Port web-1').click();
  await button('Trace from here').click();
  await lab.dock.getByLabel('To', { exact: true }).selectOption('db-1');
  await lab.dock.getByLabel('Protocol').selectOption('TCP');
  await button('Send for real').click();
  await expect(lab.dock).toContainText('A real packet did not arrive, as the trace says.', { timeout: 60_000 });
  await expect(page.getByRole('main')).toContainText('Dropped by db-default');

  const odd = `it's "odd"`;
  await inNode(name, 'node-1', 'ovn-nbctl', 'ls-add', odd, '--', 'lsp-add', odd, `${odd} too`);
  await expect(lab.dock).toContainText('The network has changed since.');
  const gateway = drawn(page, 'Connection edge-public to public-edge');
  const objects = [
    [page.getByRole('button', { name: `Switch ${odd}` }), odd],
    [page.getByRole('button', { name: `Port ${odd} too` }), `${odd} too`],
    [drawn(page, 'Switch db'), 'db'],
    [gateway, 'edge-public'],
    [drawn(page, 'Router edge'), 'edge'],
  ] as const;
  for (const [object, title] of objects) {
    await object.click();
    await expect(lab.side.getByRole('heading', { level: 2 })).toHaveText(title);
    const commands = await lab.side.getByRole('region', { name: 'Try on node-1' }).locator('code').allTextContents();
    expect(commands.length).toBeGreaterThan(1);
    for (const command of commands) expect(await inNode(name, 'node-1', 'sh', '-c', command), command).not.toBe('');
  }
  await button('Logical flows').click();
  await expect(page.getByRole('dialog')).toContainText('lr_in_admission');
  await page.keyboard.press('Escape');

  await expect(gateway).toHaveAccessibleName(/gateway on node-2$/);
  await app.client.call('node.act', { lab: name, node: 'node-2', action: 'kill' });
  await expect(gateway).toHaveAccessibleName(/gateway on node-3$/, { timeout: 60_000 });
  await expect(drawn(page, 'Port web-2')).toHaveAccessibleName(/node-2 down$/);
  await page.getByRole('tab', { name: 'Recorder' }).click();
  await expect(lab.recorder.getByTitle(/^Gateway edge-public: node-3, from [\d:]+$/)).toBeVisible();

  await expect(async () => {
    await page.getByRole('slider', { name: /^Time/ }).press('ArrowLeft');
    await expect(gateway).toHaveAccessibleName(/gateway on node-2$/, { timeout: 2000 });
  }).toPass({ timeout: 60_000 });
  await expect(drawn(page, 'Port web-2')).toHaveAccessibleName(/, node-2$/);
  await button('Back to live').click();

  await page.getByRole('tab', { name: 'Logs' }).click();
  await lab.dock.getByRole('searchbox').fill('Claiming cr-edge-public');
  await expect(lab.dock).toContainText(/node-2\s*ovn-controller.*node-3\s*ovn-controller/s);
  await app.client.call('node.act', { lab: name, node: 'node-2', action: 'start' });
  await lab.ready();
});
