import { createServer, connect, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test, useApp } from './app.ts';

/** A second socket of the real engine, which the tests open and close. */
const path = join(tmpdir(), `quorate-e2e-${process.pid}.sock`);
let proxy: Server | null = null;
const open = new Set<Socket>();

async function openEngine(): Promise<void> {
  proxy = createServer((near) => {
    const far = connect('/var/run/docker.sock');
    for (const [one, other] of [[near, far] as const, [far, near] as const]) {
      open.add(one);
      one.on('error', () => other.destroy()).on('close', () => other.destroy());
      one.pipe(other);
    }
  });
  await new Promise<void>((resolve) => proxy?.listen(path, resolve));
}

async function shutEngine(): Promise<void> {
  const shut = proxy;
  proxy = null;
  for (const socket of open) socket.destroy();
  open.clear();
  if (shut !== null) await new Promise((resolve) => shut.close(resolve));
}

const app = useApp({ DOCKER_HOST: `unix://${path}` });
test.afterEach(() => shutEngine());

test('Home says that there is no engine and what to do, and does not claim that there are no labs', async ({
  page,
}) => {
  await app.open(page);
  const notice = page.getByRole('group', { name: 'No container engine found' });
  await expect(notice).toContainText(`Tried ${path}`);
  expect((await notice.innerText()).split(path).length - 1, 'how often the reason is shown').toBe(1);
  await expect(notice.getByRole('button', { name: /^Copy .*DOCKER_HOST/ })).toBeVisible();
  await expect(page.getByRole('status').filter({ hasText: 'No container engine' })).toBeVisible();
  await expect(page.getByText('Labs unknown', { exact: true })).toBeVisible();
  await expect(page.getByText('No labs yet')).toHaveCount(0);
  await expect(page.getByRole('article', { name: 'MicroOVN' })).toBeVisible();
  await expect(page.getByRole('button', { name: 'Deploy MicroOVN', exact: true })).toBeDisabled();
});

test('"Refresh" finds a new engine, and Home notices when it stops', async ({ page }) => {
  await app.open(page);
  const again = page.getByRole('button', { name: 'Refresh' });
  await expect(again).toBeVisible();
  await openEngine();
  await again.click();
  await expect(page.getByText(/Docker [\d.]+.* is ready/)).toBeVisible();
  await expect(again).toHaveCount(0);
  await expect(page.getByRole('button', { name: 'Deploy MicroOVN', exact: true })).toBeEnabled();
  await shutEngine();
  await expect(again).toBeVisible();
  await expect(page.getByRole('button', { name: 'Deploy MicroOVN', exact: true })).toBeDisabled();
});
