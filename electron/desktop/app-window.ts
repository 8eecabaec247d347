import { app, BrowserWindow, clipboard, dialog, Menu, Notification, screen } from 'electron';
import { dirname, join } from 'node:path';
import type { DesktopNotice } from '../../shared/model/desktop-notice.ts';
import { appOrigin } from './app-scheme.ts';
import type { LogFile } from './log-file.ts';
import { buildContextMenu } from './menus.ts';
import { PageRecovery } from './page-recovery.ts';
import type { Preferences } from './preferences.ts';
import type { Ask } from './question.ts';
import { chooseWindowBounds } from './window-bounds.ts';
import { openWindow } from './window.ts';
import type { WorkNotification } from './work-notification.ts';

/** The route that leaves the window on its current screen. */
export const currentScreen = '';
/** How long the window must rest before its bounds are stored. */
const boundsDelayMs = 500;

/** What an {@link AppWindow} needs of the app. */
export interface AppWindowDeps {
  readonly preload: string;
  readonly preferences: Preferences;
  readonly log: LogFile;
  /** Adds the app's own listeners to a new window. */
  onOpen(window: BrowserWindow): void;
  quit(): void;
}

/** The app's one window, which is opened again whenever it is needed, and everything that is shown in or over it. */
export class AppWindow {
  #window: BrowserWindow | null = null;
  readonly #notices = new Map<DesktopNotice['subject'], DesktopNotice>();
  /** The latest notification of each screen. One that is garbage-collected would no longer report its click. */
  readonly #notifications = new Map<string, Notification>();
  /** The folder of the file that the user has last chosen to save. */
  #saveFolder: string | null = null;

  constructor(private readonly deps: AppWindowDeps) {}

  /** The window, or null while it is closed. */
  get current(): BrowserWindow | null {
    return this.#window?.isDestroyed() === false ? this.#window : null;
  }

  /** Opens or raises the window. @param route a hash route such as `#/link?…`, or {@link currentScreen} */
  show(route = currentScreen): BrowserWindow {
    const window = this.current;
    if (window === null) return this.#open(route);
    if (route !== currentScreen) void window.loadURL(`${appOrigin}/index.html${route}`);
    if (window.isMinimized()) window.restore();
    window.show();
    window.focus();
    return window;
  }

  /** Asks in a dialog over the window. Without a parent, a dialog on macOS would block the main process. */
  readonly ask: Ask = async ({ buttons, cancelChoice, staysInBackground = false, ...texts }, signal) => {
    const parent = (staysInBackground ? this.current : null) ?? this.show();
    const { response, checkboxChecked } = await dialog.showMessageBox(parent, {
      ...texts,
      title: 'Quorate',
      buttons: buttons.map(([, label]) => label),
      defaultId: 0,
      cancelId: buttons.findIndex(([choice]) => choice === cancelChoice),
      noLink: true,
      ...(signal !== undefined && { signal }),
    });
    return { choice: buttons[response]?.[0] ?? cancelChoice, isChecked: checkboxChecked };
  };

  /** Asks where to save a file, in a dialog over the window. @returns the path, or null if the user cancels */
  async askWhereToSave(suggestedName: string): Promise<string | null> {
    const { canceled, filePath } = await dialog.showSaveDialog(this.show(), {
      title: `Save ${suggestedName}`,
      defaultPath: join(this.#saveFolder ?? app.getPath('downloads'), suggestedName),
      properties: ['showOverwriteConfirmation', 'createDirectory'],
    });
    if (canceled) return null;
    this.#saveFolder = dirname(filePath);
    return filePath;
  }

  /** Shows a notice on the page, in place of any other about its subject. Null only removes that one. */
  setNotice(subject: DesktopNotice['subject'], notice: DesktopNotice | null): void {
    if (notice === null) this.#notices.delete(subject);
    else this.#notices.set(subject, notice);
    this.sendNotices();
  }

  /** Sends all notices to the page. */
  sendNotices(): void {
    this.current?.webContents.send('quorate:notices', [...this.#notices.values()]);
  }

  /** Shows a notification of the system. If that fails, it draws attention to the app in the Dock or the task bar. */
  notify({ title, body, route }: WorkNotification): void {
    const drawAttention = (reason: string) => {
      this.deps.log.write('app', `A notification was not shown: ${reason}`);
      if (app.dock === undefined) this.current?.flashFrame(true);
      else app.dock.bounce();
    };
    if (!Notification.isSupported()) return drawAttention('This system has none.');
    const notification = new Notification({ title, body });
    notification.on('click', () => this.show(route));
    // macOS refuses the notifications of an app that is not signed (Electron's breaking changes of version 42).
    notification.on('failed', (_event, reason) => drawAttention(reason));
    this.#notifications.set(route, notification);
    notification.show();
  }

  /** Stores the window's bounds. Those of a maximised window are the ones to which it would be restored. */
  rememberBounds(): void {
    const window = this.current;
    // A minimised window does not say whether it was maximised.
    if (window === null || window.isMinimized()) return;
    this.deps.preferences.update({ window: { ...window.getNormalBounds(), isMaximized: window.isMaximized() } });
  }

  #open(route: string): BrowserWindow {
    const remembered = this.deps.preferences.values.window;
    const otherAreas = screen.getAllDisplays().map(({ workArea }) => workArea);
    const bounds = chooseWindowBounds(remembered, [screen.getPrimaryDisplay().workArea, ...otherAreas]);
    const window = openWindow(this.deps.preload, route, bounds);
    this.#window = window;
    if (remembered?.isMaximized === true) window.maximize();
    let boundsTimer: NodeJS.Timeout | undefined;
    const rememberSoon = () => {
      clearTimeout(boundsTimer);
      boundsTimer = setTimeout(() => this.rememberBounds(), boundsDelayMs);
    };
    window.on('resize', rememberSoon).on('move', rememberSoon);
    window.on('focus', () => window.flashFrame(false));
    this.#watchPage(window);
    this.deps.onOpen(window);
    return window;
  }

  #watchPage(window: BrowserWindow): void {
    const { log, quit } = this.deps;
    const page = window.webContents;
    const recovery = new PageRecovery({
      ask: this.ask,
      reload: () => this.current?.webContents.reload(),
      killPage: () => this.current?.webContents.forcefullyCrashRenderer(),
      quit,
      log: (line) => log.write('app', line),
    });
    page.on('render-process-gone', (_event, details) => void recovery.handleGone(details));
    page.on('unresponsive', () => void recovery.handleUnresponsive());
    page.on('responsive', () => recovery.handleResponsive());
    page.on('did-fail-load', (_event, _code, reason, url) => log.write('app', `${url} did not load: ${reason}`));
    page.on('preload-error', (_event, _path, error) => log.write('page', `The preload script has failed: ${error}`));
    page.on('console-message', ({ level, message }) => {
      if (level === 'error') log.write('page', message);
    });
    page.on('context-menu', (_event, target) => {
      const template = buildContextMenu(target, (text) => void clipboard.writeText(text));
      if (template.length > 0) Menu.buildFromTemplate(template).popup({ window });
    });
  }
}
