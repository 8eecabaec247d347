import { chromium, type Page } from '@playwright/test';
import { build } from 'esbuild';
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { cp, mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { chromiumPath } from '../runner/chromium.ts';
import { until } from '../engine/until.ts';

/** Tests the bundled main process and preload script, with a stand-in for Electron that opens real Chromium. */
const root = join(import.meta.dirname, '..', '..');
interface Report {
  readonly event: string;
  readonly detail: unknown;
}

let work = '';
let environment: NodeJS.ProcessEnv = {};
const children: ChildProcess[] = [];

function start(...words: readonly string[]): { child: ChildProcess; reports: Report[]; ended: Promise<number | null> } {
  const child = spawn(process.execPath, [join(work, 'dist', 'main.js'), ...words], {
    env: environment,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  children.push(child);
  const reports: Report[] = [];
  if (child.stdout)
    createInterface({ input: child.stdout }).on('line', (line) => reports.push(JSON.parse(line) as Report));
  return { child, reports, ended: once(child, 'exit').then(([code]) => code as number | null) };
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  server.close();
  if (address === null || typeof address === 'string') throw new Error('no port');
  return address.port;
}

beforeAll(async () => {
  work = await mkdtemp(join(tmpdir(), 'quorate-shell-'));
  const double = join(work, 'node_modules', 'electron');
  await mkdir(double, { recursive: true });
  await cp(join(root, 'dist'), join(work, 'dist'), { recursive: true });
  await symlink(join(root, 'resources'), join(work, 'resources'));
  await writeFile(join(work, 'package.json'), '{"type":"module"}');
  await writeFile(join(double, 'package.json'), '{"name":"electron","type":"module","exports":"./index.js"}');
  await build({
    entryPoints: [join(root, 'test', 'desktop', 'electron-double.ts')],
    outfile: join(double, 'index.js'),
    bundle: true,
    platform: 'node',
    format: 'esm',
    logLevel: 'error',
  });
  environment = {
    ...process.env,
    // With labs on the machine, the app would open one of them instead of Home.
    DOCKER_HOST: `unix://${join(work, 'no-engine.sock')}`,
    XDG_STATE_HOME: join(work, 'state'),
    DOUBLE_ROOT: join(root, 'package.json'),
    DOUBLE_PACKAGED: 'yes',
    DOUBLE_CHROMIUM: chromiumPath,
    DOUBLE_LOCK: join(work, 'lock'),
    DOUBLE_PORT: String(await freePort()),
    DOUBLE_PARENT_PORT: join(root, 'test', 'desktop', 'parent-port.mjs'),
  };
}, 60_000);
afterEach(async () => {
  for (const child of children.splice(0)) child.kill('SIGKILL');
  await rm(join(work, 'lock'), { recursive: true, force: true });
});
afterAll(async () => {
  await rm(work, { recursive: true, force: true });
});

const events = (reports: readonly Report[]) => reports.map(({ event }) => event);
const engineStatus = (page: Page) => page.getByText(/Docker is not responding|No container engine/).first();
const alive = (pid: number) => {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
};

test(
  'the app connects its page to the backend, passes links to the first instance, and leaves nothing behind when it ends',
  { timeout: 90_000 },
  async () => {
    const first = start();
    await until(
      () => (events(first.reports).includes('backend') ? true : null),
      () => first.reports,
      30_000,
    );
    expect(events(first.reports).filter((event) => !['show', 'menu', 'permissions'].includes(event))).toEqual([
      'schemes',
      'lock',
      'deep links',
      'ready',
      'handle',
      'window',
      'load',
      'backend',
    ]);
    expect(first.reports.find(({ event }) => event === 'schemes')?.detail).toMatchObject([
      { scheme: 'quorate-app', privileges: { standard: true, secure: true } },
    ]);

    const browser = await chromium.connectOverCDP(`http://127.0.0.1:${environment['DOUBLE_PORT'] ?? ''}`);
    const page = browser.contexts()[0]?.pages()[0] as Page;
    // Only the backend knows this, so it came through the utility process, the port and the preload script.
    await engineStatus(page).waitFor();
    expect(page.url()).not.toContain('token');

    const second = start('quorate://deploy/ovn-raft?nodes=1');
    expect(await second.ended).toBe(0);
    expect(events(second.reports)).toEqual(['schemes', 'second instance', 'quit']);
    const form = page.getByRole('dialog', { name: /OVN on Raft/ });
    await form.waitFor();
    expect(await form.getByLabel('Nodes').inputValue()).toBe('1');
    // The link disappears from the address, so that a reload does not ask again.
    expect(page.url()).not.toContain('link');
    expect(events(first.reports).filter((event) => ['show', 'focus'].includes(event))).toEqual(['show', 'focus']);

    const backend = first.reports.find(({ event }) => event === 'backend')?.detail as number;
    await page.close();
    expect(await first.ended).toBe(0);
    expect(events(first.reports).slice(-2)).toEqual(['backend ended', 'quit']);
    expect(alive(backend)).toBe(false);
  },
);

test(
  'from a clone, the app takes no links, restarts a backend that dies, and kills one that hangs',
  { timeout: 90_000 },
  async () => {
    environment = { ...environment, DOUBLE_PACKAGED: 'no' };
    const shell = start();
    const backends = () =>
      shell.reports.filter(({ event }) => event === 'backend').map(({ detail }) => detail as number);
    const firstBackend = await until(
      () => backends()[0] ?? null,
      () => shell.reports,
      30_000,
    );
    const browser = await chromium.connectOverCDP(`http://127.0.0.1:${environment['DOUBLE_PORT'] ?? ''}`);
    const page = browser.contexts()[0]?.pages()[0] as Page;
    await engineStatus(page).waitFor();
    process.kill(firstBackend, 'SIGKILL');
    const secondBackend = await until(
      () => backends()[1] ?? null,
      () => shell.reports,
      30_000,
    );
    await engineStatus(page).waitFor();
    expect(events(shell.reports)).not.toContain('deep links');
    process.kill(secondBackend, 'SIGSTOP');
    await page.close();
    expect(await shell.ended).toBe(0);
    await expect.poll(() => alive(secondBackend), { timeout: 10_000 }).toBe(false);
  },
);
