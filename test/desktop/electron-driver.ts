import { _electron, type ElectronApplication } from '@playwright/test';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { dragOver } from '../e2e/drag.ts';
import { until } from '../engine/until.ts';
import type { DesktopDriver } from './desktop-driver.ts';
import type { ShownDialog, ShownSaveDialog } from './electron-double.ts';

const root = join(import.meta.dirname, '..', '..');

/** The global variables of the main process that hold the dialogs which await an answer. */
interface MainGlobals {
  openDialogs: { readonly options: ShownDialog; readonly respond: (buttonIndex: number) => void }[];
  openSaveDialogs: { readonly options: ShownSaveDialog; readonly respond: (path: string | null) => void }[];
}

/**
 * Starts the app of this clone in real Electron, with its own profile.
 * @param words further arguments, e.g. a link
 */
export async function startElectron(
  environment: Readonly<Record<string, string>>,
  ...words: readonly string[]
): Promise<DesktopDriver> {
  const profile = await mkdtemp(join(tmpdir(), 'quorate-e2e-'));
  const electron = await _electron.launch({
    // In Node, the package exports the path of the binary, and first downloads it if it is missing.
    executablePath: createRequire(import.meta.url)('electron') as string,
    args: [`--user-data-dir=${profile}`, root, ...words],
    env: { ...(process.env as Record<string, string>), ...environment },
  });
  const exited = once(electron.process(), 'exit');
  await interceptDialogs(electron);
  const page = await electron.firstWindow();
  return {
    page,
    exited,
    requestQuit: () =>
      electron.evaluate(({ app, BrowserWindow }) =>
        process.platform === 'darwin' ? app.quit() : BrowserWindow.getAllWindows()[0]?.close(),
      ),
    answer: (button) =>
      until(
        () => tryAnswer(electron, button),
        () => 'no dialog',
      ),
    saveAs: (path) =>
      until(
        () => trySaveAs(electron, path),
        () => 'no save dialog',
      ),
    drop: async (path) => (await dragOver(page, page.getByRole('banner'), [path])).drop(),
    close: async () => {
      // Playwright's `close` would make the app ask about running labs, and Windows has no signals. The call fails if
      // the app has already exited.
      await electron.evaluate(() => void process.emit('SIGTERM')).catch(() => undefined);
      await exited;
      // On Windows, Chromium's helpers hold files for a moment longer.
      await rm(profile, { recursive: true, force: true, maxRetries: 10 });
    },
  };
}

/** Replaces the dialogs of the system, which Playwright cannot reach. */
const interceptDialogs = (electron: ElectronApplication) =>
  electron.evaluate(({ dialog }) => {
    const globals = Object.assign(globalThis, { openDialogs: [], openSaveDialogs: [] }) as unknown as MainGlobals;
    dialog.showMessageBox = (...args: readonly unknown[]) =>
      new Promise((resolve) => {
        const options = args.at(-1) as ShownDialog & { cancelId: number; signal?: AbortSignal };
        const { message, detail, buttons, cancelId, signal } = options;
        const respond = (response: number) => resolve({ response, checkboxChecked: false });
        globals.openDialogs.push({ options: { message, detail, buttons }, respond });
        signal?.addEventListener('abort', () => {
          globals.openDialogs = globals.openDialogs.filter((open) => open.respond !== respond);
          respond(cancelId);
        });
      });
    dialog.showSaveDialog = (...args: readonly unknown[]) =>
      new Promise((resolve) => {
        const respond = (path: string | null) => resolve({ canceled: path === null, filePath: path ?? '' });
        globals.openSaveDialogs.push({ options: args.at(-1) as ShownSaveDialog, respond });
      });
  });

const tryAnswer = (electron: ElectronApplication, label: string) =>
  electron.evaluate((_modules, button) => {
    const open = (globalThis as unknown as MainGlobals).openDialogs.shift();
    if (open === undefined) return null;
    if (!open.options.buttons.includes(button)) throw new Error(`No "${button}" in ${JSON.stringify(open.options)}`);
    // The answer may end the process, so this function has to return first.
    setTimeout(() => open.respond(open.options.buttons.indexOf(button)), 100);
    return open.options;
  }, label);

const trySaveAs = (electron: ElectronApplication, chosenPath: string | null) =>
  electron.evaluate((_modules, path) => {
    const open = (globalThis as unknown as MainGlobals).openSaveDialogs.shift();
    open?.respond(path);
    return open?.options ?? null;
  }, chosenPath);
