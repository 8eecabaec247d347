import { chromium, type Page } from '@playwright/test';
import { build } from 'esbuild';
import { spawn, type ChildProcessByStdio } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { cp, mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { until } from '../engine/until.ts';
import { chromiumPath } from '../runner/chromium.ts';
import type { DoubleCommand, ShownDialog } from './electron-double.ts';

const root = join(import.meta.dirname, '..', '..');
const timeoutMs = 100_000;

/** A call to Electron, as the test double reports it. */
export interface Report {
  readonly event: string;
  readonly detail: unknown;
}

/** One start of the bundled desktop app, with `electron-double.ts` in place of Electron. */
export class StandInApp {
  readonly reports: Report[] = [];
  /** Resolves with the exit code of the main process. */
  readonly exited: Promise<number | null>;
  #answeredDialogCount = 0;

  constructor(
    readonly process: ChildProcessByStdio<Writable, Readable, null>,
    private readonly debuggingPort: number,
  ) {
    createInterface({ input: process.stdout }).on('line', (line) => this.reports.push(JSON.parse(line) as Report));
    this.exited = once(process, 'close').then(([code]) => code as number | null);
  }

  get events(): readonly string[] {
    return this.reports.map(({ event }) => event);
  }

  /** Waits for an event, or for a later one of its kind, and returns its detail. */
  async waitFor(event: string, index = 0): Promise<unknown> {
    const find = () => this.reports.filter((report) => report.event === event)[index] ?? null;
    return (await until(find, () => this.reports, timeoutMs)).detail;
  }

  /** Waits until the window has loaded its page. */
  async getPage(): Promise<Page> {
    await this.waitFor('loaded');
    const browser = await chromium.connectOverCDP(`http://127.0.0.1:${this.debuggingPort}`);
    return browser.contexts()[0]?.pages()[0] as Page;
  }

  /** Does what a user or the system would do outside the page. */
  send(command: DoubleCommand): void {
    this.process.stdin.write(`${JSON.stringify(command)}\n`);
  }

  /** Waits for the next dialog, presses one of its buttons, and returns the dialog. */
  async answer(button: string): Promise<ShownDialog> {
    const dialog = (await this.waitFor('dialog', this.#answeredDialogCount++)) as ShownDialog;
    this.send({ do: 'answer', button });
    return dialog;
  }
}

/** A copy of `dist/` in a temporary folder, in which the module `electron` is the test double. */
export class StandIn {
  readonly #apps: StandInApp[] = [];

  private constructor(readonly folder: string) {}

  static async create(): Promise<StandIn> {
    const folder = await mkdtemp(join(tmpdir(), 'quorate-shell-'));
    const double = join(folder, 'node_modules', 'electron');
    await mkdir(double, { recursive: true });
    await cp(join(root, 'dist'), join(folder, 'dist'), { recursive: true });
    await symlink(join(root, 'resources'), join(folder, 'resources'));
    await writeFile(join(folder, 'package.json'), '{"type":"module"}');
    await writeFile(join(double, 'package.json'), '{"name":"electron","type":"module","exports":"./index.js"}');
    await build({
      entryPoints: [join(root, 'test', 'desktop', 'electron-double.ts')],
      outfile: join(double, 'index.js'),
      bundle: true,
      platform: 'node',
      format: 'esm',
      logLevel: 'error',
    });
    return new StandIn(folder);
  }

  get stateFolder(): string {
    return join(this.folder, 'state', 'quorate');
  }

  /** Starts the app. @param words further arguments, e.g. a link */
  async start(environment: NodeJS.ProcessEnv, ...words: readonly string[]): Promise<StandInApp> {
    const port = await findFreePort();
    const child = spawn(process.execPath, [join(this.folder, 'dist', 'main.js'), ...words], {
      env: {
        ...process.env,
        XDG_STATE_HOME: join(this.folder, 'state'),
        QUORATE_MAKE_IMAGES: 'no',
        DOUBLE_ROOT: join(root, 'package.json'),
        DOUBLE_PACKAGED: 'yes',
        DOUBLE_CHROMIUM: chromiumPath,
        DOUBLE_FOLDER: this.folder,
        DOUBLE_PORT: String(port),
        ...environment,
      },
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    const app = new StandInApp(child, port);
    this.#apps.push(app);
    return app;
  }

  readLog(): string {
    return readFileSync(join(this.stateFolder, 'logs', 'desktop.log'), 'utf8');
  }

  /** Lists the process ids of the backends that the log names, oldest first. */
  listBackends(): readonly number[] {
    return [...this.readLog().matchAll(/has started as process (\d+)/g)].map(([, pid]) => Number(pid));
  }

  /** Kills the main processes that are left, waits for their backends to exit by themselves, and removes all state. */
  async reset(): Promise<void> {
    const apps = this.#apps.splice(0);
    for (const app of apps) app.process.kill('SIGKILL');
    await Promise.all(apps.map(({ exited }) => exited));
    const backends = apps.some(({ events }) => events.includes('ready')) ? this.listBackends() : [];
    await until(
      () => (backends.some(isAlive) ? null : true),
      () => backends.filter(isAlive),
      timeoutMs,
    );
    for (const name of ['lock', 'state']) await rm(join(this.folder, name), { recursive: true, force: true });
  }

  async remove(): Promise<void> {
    await this.reset();
    await rm(this.folder, { recursive: true, force: true });
  }
}

/** Whether a process is running. An orphan that has exited does not count, even if nothing has reaped it. */
export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return process.platform !== 'linux' || !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return false;
  }
}

async function findFreePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  server.close();
  if (address === null || typeof address === 'string') throw new Error('no port');
  return address.port;
}
