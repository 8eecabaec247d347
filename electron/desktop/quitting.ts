import { app, powerMonitor, type BrowserWindow } from 'electron';
import { toWireError } from '../../shared/errors.ts';
import { listLabs, selectOwnRunningLabs } from './backend-queries.ts';
import { installMenu, type DesktopParts } from './menu-commands.ts';
import { QuitFlow } from './quit-flow.ts';

/** Connects Electron's ways to quit with the {@link QuitFlow}. Create it after the app is ready. */
export class Quitting {
  readonly flow: QuitFlow;
  #mayExit = false;

  constructor(private readonly parts: DesktopParts) {
    const { window, backend, preferences } = parts;
    const log = (line: string) => parts.log.write('app', line);
    this.flow = new QuitFlow({
      listWork: () => backend.work,
      listRunningLabs: async () => {
        if (backend.process === null) return [];
        return listLabs(backend.process.client).then(selectOwnRunningLabs, (error: unknown) => {
          log(`The labs could not be listed before quitting: ${toWireError(error).message}`);
          return [];
        });
      },
      stopLab: async (lab) => {
        if (backend.process === null) throw new Error('The backend is not running.');
        // Without `force`, the guard refuses a stop that would lose data.
        await backend.process.client.call('lab.act', { lab, action: 'stop' });
      },
      rollBack: async () => (await backend.process?.rollBack()) ?? null,
      endBackend: () => backend.end(),
      ask: window.ask,
      getLabsOnQuit: () => preferences.values.labsOnQuit,
      setLabsOnQuit: (labsOnQuit) => {
        preferences.update({ labsOnQuit });
        installMenu(parts);
      },
      showNotice: (notice) => window.setNotice('quit', notice),
      log,
      exit: () => void this.exit(),
    });
    app.on('before-quit', (event) => {
      if (this.#mayExit) return;
      event.preventDefault();
      void this.flow.request();
    });
    // Electron's own handlers of these signals would emit `before-quit`, which asks. They are installed before the app
    // is ready, so these replace them.
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => this.#endSession(signal));
    // Linux and macOS. The documentation describes an event argument, which the types lack.
    powerMonitor.on('shutdown', (event?: { preventDefault(): void }) => {
      if (backend.work.length > 0) event?.preventDefault();
      this.#endSession('a shutdown');
    });
  }

  /** Handles the closing of a window, and the end of the session on Windows, which is reported to windows. */
  watch(window: BrowserWindow): void {
    const hasWork = () => this.parts.backend.work.length > 0;
    window.on('close', (event) => {
      if (this.#mayExit) return;
      this.parts.window.rememberBounds();
      // On macOS the app outlives its window. It is only hidden during work, because a transfer needs the page.
      const isMac = process.platform === 'darwin';
      if (isMac && !hasWork()) return;
      event.preventDefault();
      if (isMac) window.hide();
      else void this.flow.request();
    });
    window.on('query-session-end', (event) => {
      if (!hasWork()) return;
      event.preventDefault();
      this.#endSession('the end of the session');
    });
    window.on('session-end', () => this.#endSession('the end of the session'));
  }

  /** Exits without waiting for the backend. If it is still running, it rolls back and exits by itself. */
  async exit(): Promise<void> {
    this.parts.window.rememberBounds();
    await this.parts.preferences.flush();
    this.#mayExit = true;
    app.quit();
  }

  #endSession(cause: string): void {
    this.parts.log.write('app', `Quitting because of ${cause}.`);
    void this.flow.quitUnattended();
  }
}
