import { app, Menu, shell } from 'electron';
import { join } from 'node:path';
import { toWireError } from '../../shared/errors.ts';
import { thisHost } from '../lib/host.ts';
import type { AppWindow } from './app-window.ts';
import type { BackendProcess } from './backend-process.ts';
import type { BackendSupervisor } from './backend-supervisor.ts';
import { collectDiagnostics } from './diagnostics.ts';
import { writeChosenFile } from './file-saves.ts';
import { findPackageWithoutCommand, installCommand, type DesktopPackage } from './install-command.ts';
import type { LogFile } from './log-file.ts';
import { buildApplicationMenu } from './menus.ts';
import type { Preferences } from './preferences.ts';

/** The parts of the desktop app on which its menu acts. */
export interface DesktopParts {
  readonly window: AppWindow;
  readonly backend: BackendSupervisor<BackendProcess>;
  readonly preferences: Preferences;
  readonly log: LogFile;
  readonly stateFolder: string;
}

/** Sets the application menu. Call it again after a change of the preference that it shows. */
export function installMenu(parts: DesktopParts): void {
  const { window, preferences, log } = parts;
  const appPackage = findPackageWithoutCommand(app, thisHost().home);
  const template = buildApplicationMenu(process.platform, preferences.values.labsOnQuit, {
    showAbout: () => app.showAboutPanel(),
    showManual: () => {
      const page = window.show().webContents;
      const send = () => page.send('quorate:manual');
      if (page.isLoading()) page.once('did-finish-load', send);
      else send();
    },
    showLogFile: () => shell.showItemInFolder(log.path),
    saveDiagnostics: () => void saveDiagnostics(parts),
    reload: () => {
      restartBackend(parts);
      window.current?.webContents.reload();
    },
    minimize: () => window.current?.minimize(),
    installCommand: appPackage === null ? null : () => void installCommandAndReport(window, appPackage),
    setLabsOnQuit: (labsOnQuit) => preferences.update({ labsOnQuit }),
  });
  Menu.setApplicationMenu(Menu.buildFromTemplate(template));
}

/** Starts the backend once more, if it is no longer restarted because of its crashes. */
export function restartBackend({ backend, window }: DesktopParts): void {
  if (backend.allowRestart()) window.setNotice('backend', null);
}

/** Asks for a file, writes the diagnostics into it, and says whether that has worked. */
export async function saveDiagnostics({ window, backend, log, stateFolder }: DesktopParts): Promise<void> {
  try {
    const path = await window.askWhereToSave(`quorate-diagnostics-${new Date().toISOString().slice(0, 10)}.txt`);
    if (path === null) return;
    const text = await collectDiagnostics({
      appVersion: app.getVersion(),
      isPackaged: app.isPackaged,
      client: backend.process?.client ?? null,
      work: backend.work,
      logPaths: [log.previousPath, log.path, join(stateFolder, 'jobs.log')],
    });
    const failure = await writeChosenFile(path, text);
    if (failure !== null) throw new Error(failure);
    const { choice } = await window.ask({
      type: 'info',
      message: 'The diagnostics were saved.',
      detail: `Names of labs, hosts and folders are not masked, so read ${path} before you share it.`,
      buttons: [
        ['show', 'Show File'],
        ['close', 'Close'],
      ],
      cancelChoice: 'close',
    });
    if (choice === 'show') shell.showItemInFolder(path);
  } catch (error) {
    await reportFailure(window, 'The diagnostics were not saved.', error);
  }
}

async function installCommandAndReport(window: AppWindow, appPackage: DesktopPackage): Promise<void> {
  try {
    const detail = `It is ${await installCommand(appPackage)}.`;
    await tell(window, 'info', 'You can use the command quorate in new terminals.', detail);
  } catch (error) {
    await reportFailure(window, 'The command was not installed.', error);
  }
}

const tell = (window: AppWindow, type: 'info' | 'error', message: string, detail: string) =>
  window.ask({ type, message, detail, buttons: [['ok', 'OK']], cancelChoice: 'ok' });

const reportFailure = (window: AppWindow, message: string, error: unknown) =>
  tell(window, 'error', message, toWireError(error).message);
