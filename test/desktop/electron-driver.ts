import type { ElectronApplication, Page } from '@playwright/test';
import { once } from 'node:events';
import { until } from '../engine/until.ts';
import type { ShownDialog } from './electron-double.ts';
import type { DesktopDriver } from './lab-steps.ts';

/** The global variable of the main process that holds the dialogs which await an answer. */
interface MainGlobals {
  openDialogs: { readonly options: ShownDialog; readonly respond: (buttonIndex: number) => void }[];
}

/** Drives the app in real Electron. Playwright cannot reach dialogs of the system, so they are intercepted. */
export async function driveElectron(electron: ElectronApplication, page: Page): Promise<DesktopDriver> {
  await electron.evaluate(({ dialog }) => {
    const globals = globalThis as unknown as MainGlobals;
    globals.openDialogs = [];
    dialog.showMessageBox = (...args: readonly unknown[]) =>
      new Promise((resolve) => {
        const { message, detail, buttons } = args.at(-1) as ShownDialog;
        const respond = (response: number) => resolve({ response, checkboxChecked: false });
        globals.openDialogs.push({ options: { message, detail, buttons }, respond });
      });
  });
  const tryAnswer = (label: string) =>
    electron.evaluate((_electron, button) => {
      const open = (globalThis as unknown as MainGlobals).openDialogs.shift();
      if (open === undefined) return null;
      if (!open.options.buttons.includes(button)) throw new Error(`No "${button}" in ${JSON.stringify(open.options)}`);
      // The answer may end the process, so this function has to return first.
      setTimeout(() => open.respond(open.options.buttons.indexOf(button)), 100);
      return open.options;
    }, label);
  return {
    page,
    requestQuit: () =>
      electron.evaluate(({ app, BrowserWindow }) =>
        process.platform === 'darwin' ? app.quit() : BrowserWindow.getAllWindows()[0]?.close(),
      ),
    answer: (button) =>
      until(
        () => tryAnswer(button),
        () => 'no dialog',
      ),
    exited: once(electron.process(), 'exit'),
  };
}
