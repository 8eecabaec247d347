import { chromium, type Page } from '@playwright/test';
import { build } from 'esbuild';
import { spawn, type ChildProcessByStdio } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { cp, mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { dragOver } from '../e2e/drag.ts';
import { until } from '../engine/until.ts';
import { chromiumPath } from '../runner/chromium.ts';
import type { DesktopDriver } from './desktop-driver.ts';
import type { DoubleCommand, ShownDialog, ShownSaveDialog } from './electron-double.ts';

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
  /** What the main process has written to stderr. */
  readonly errorLines: string[] = [];
  /** Resolves with the exit code of the main process. */
  readonly exited: Promise<number | null>;
  readonly #openDialogs: ShownDialog[] = [];
  #saveDialogCount = 0;

  constructor(
    readonly process: ChildProcessByStdio<Writable, Readable, Readable>,
    private readonly debuggingPort: number,
  ) {
    createInterface({ input: process.stdout }).on('line', (line) => this.#receive(JSON.parse(line) as Report));
    createInterface({ input: process.stderr }).on('line', (line) => this.errorLines.push(line));
    this.exited = once(process, 'close').then(([code]) => code as number | null);
  }

  get events(): readonly string[] {
    return this.reports.map(({ event }) => event);
  }

  /** Waits for an event, or for a later one of its kind, and returns its detail. */
  async waitFor(event: string, index = 0): Promise<unknown> {
    const find = () => this.reports.filter((report) => report.event === event)[index] ?? null;
    return (await until(find, () => [this.reports, this.errorLines], timeoutMs)).detail;
  }

  /** Waits until the window has loaded its page. */
  async getPage(): Promise<Page> {
    const failure = await this.waitFor('loaded');
    if (failure !== null) throw new Error(`The stand-in's page did not load: ${String(failure)}`);
    const browser = await chromium.connectOverCDP(`http://127.0.0.1:${this.debuggingPort}`);
    return browser.contexts()[0]?.pages()[0] as Page;
  }

  /** Does what a user or the system would do outside the page. */
  send(command: DoubleCommand): void {
    this.process.stdin.write(`${JSON.stringify(command)}\n`);
  }

  /** Waits for the next dialog, presses one of its buttons, and returns the dialog. */
  async answer(button: string): Promise<ShownDialog> {
    const takeDialog = () => this.#openDialogs.shift() ?? null;
    const dialog = await until(takeDialog, () => [this.reports, this.errorLines], timeoutMs);
    this.send({ do: 'answer', button });
    return dialog;
  }

  /** Waits for the page, and returns the driver for steps that also run in real Electron. */
  async drive(): Promise<DesktopDriver> {
    const page = await this.getPage();
    return {
      page,
      exited: this.exited,
      requestQuit: async () => this.send({ do: 'close-window' }),
      answer: (button) => this.answer(button),
      saveAs: async (path) => {
        const dialog = (await this.waitFor('save dialog', this.#saveDialogCount++)) as ShownSaveDialog;
        this.send({ do: 'save-as', path });
        return dialog;
      },
      drop: async (path) => {
        await page.evaluate((paths) => void Object.assign(window, { doublePathByName: paths }), {
          [basename(path)]: path,
        });
        await (await dragOver(page, page.getByRole('banner'), [path])).drop();
      },
      close: async () => {
        this.process.kill('SIGTERM');
        await this.exited;
      },
    };
  }

  #receive(report: Report): void {
    this.reports.push(report);
    const dialog = report.detail as ShownDialog;
    if (report.event === 'dialog') this.#openDialogs.push(dialog);
    // On a slow machine, the app offers the browser until its page has connected.
    if (report.event === 'dialog withdrawn' && this.#openDialogs.at(-1)?.message === dialog.message)
      this.#openDialogs.pop();
  }
}

/** The desktop app in a temporary folder, in which the module `electron` is the test double, and no other exists. */
export class StandIn {
  readonly #apps: StandInApp[] = [];

  /** @param command the program and the first arguments that start the app */
  private constructor(
    readonly folder: string,
    private readonly command: readonly [string, ...string[]],
  ) {}

  /** Sets up a copy of `dist/`. */
  static async create(): Promise<StandIn> {
    const folder = await StandIn.#createFolder();
    const filter = (path: string) => !path.endsWith('.map');
    await cp(join(root, 'dist'), join(folder, 'dist'), { recursive: true, filter });
    await symlink(join(root, 'resources'), join(folder, 'resources'));
    await writeFile(join(folder, 'package.json'), '{"type":"module"}');
    return new StandIn(folder, [process.execPath, join(folder, 'dist', 'main.js')]);
  }

  /** Sets up a package. @param unpack unpacks it below a folder, and returns the path of its program */
  static async createFromPackage(unpack: (folder: string) => Promise<string>): Promise<StandIn> {
    const folder = await StandIn.#createFolder();
    try {
      return new StandIn(folder, [await unpack(folder)]);
    } catch (error) {
      await rm(folder, { recursive: true });
      throw error;
    }
  }

  static async #createFolder(): Promise<string> {
    const folder = await mkdtemp(join(tmpdir(), 'quorate-shell-'));
    const double = join(folder, 'node_modules', 'electron');
    await mkdir(double, { recursive: true });
    await writeFile(join(double, 'package.json'), '{"name":"electron","type":"module","exports":"./index.js"}');
    await build({
      entryPoints: [join(root, 'test', 'desktop', 'electron-double.ts')],
      outfile: join(double, 'index.js'),
      bundle: true,
      platform: 'node',
      format: 'esm',
      logLevel: 'error',
    });
    return folder;
  }

  get stateFolder(): string {
    return join(this.folder, 'state', 'quorate');
  }

  get #logPath(): string {
    return join(this.stateFolder, 'logs', 'desktop.log');
  }

  /** Starts the app. @param words further arguments, e.g. a link */
  async start(environment: NodeJS.ProcessEnv, ...words: readonly string[]): Promise<StandInApp> {
    const port = await findFreePort();
    const [program, ...args] = this.command;
    const child = spawn(program, [...args, ...words], {
      cwd: this.folder,
      env: {
        ...process.env,
        NODE_PATH: undefined,
        XDG_CACHE_HOME: join(this.folder, 'cache'),
        XDG_STATE_HOME: join(this.folder, 'state'),
        QUORATE_MAKE_IMAGES: 'no',
        DOUBLE_ROOT: join(root, 'package.json'),
        DOUBLE_PROGRAM: program,
        DOUBLE_PACKAGED: 'yes',
        DOUBLE_CHROMIUM: chromiumPath,
        DOUBLE_FOLDER: this.folder,
        DOUBLE_PORT: String(port),
        ...environment,
      },
      stdio: ['pipe', 'pipe', 'pipe'],
    });
    const app = new StandInApp(child, port);
    this.#apps.push(app);
    return app;
  }

  readLog(): string {
    return readFileSync(this.#logPath, 'utf8');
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
    const backends = existsSync(this.#logPath) ? this.listBackends() : [];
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
