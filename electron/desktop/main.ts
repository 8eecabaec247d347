import { app, BrowserWindow, dialog, ipcMain, protocol, session } from 'electron';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { appOrigin, appScheme, serveAppFile } from './app-scheme.ts';
import { BackendProcess } from './backend-process.ts';
import { findDeepLinkArgument, parseDeepLink } from './deep-link.ts';
import { installCommand, findPackageWithoutCommand, type DesktopPackage } from './install-command.ts';
import { installMenu } from './menu.ts';
import { restrictNavigation, denyPermissions, openWindow } from './window.ts';

/**
 * The entry point of the desktop app. The order matters: the URL scheme has to be registered before the app is ready,
 * and the single-instance lock has to be taken before a window is opened.
 */
const distFolder = import.meta.dirname;
/** The route that leaves the window on its current screen. */
const currentScreen = '';
let window: BrowserWindow | null = null;
/** A deep link (`quorate://…`) that arrived before the app was ready. macOS passes it as an event. */
let deepLinkBeforeReady: string | undefined;
const backend = new BackendProcess(join(distFolder, 'backend.js'));

/** Opens or raises the window. @param route a hash route such as `#/link?…`, or `currentScreen` */
function showWindow(route: string): void {
  if (window === null || window.isDestroyed()) {
    window = openWindow(join(distFolder, 'preload.cjs'), route);
    return;
  }
  if (route !== currentScreen) void window.loadURL(`${appOrigin}/index.html${route}`);
  if (window.isMinimized()) window.restore();
  window.show();
  window.focus();
}

/** Shows the window. If the deep link is valid, the window goes to its screen. */
function openDeepLink(deepLink: string | undefined): void {
  const route = deepLink === undefined ? null : parseDeepLink(deepLink);
  showWindow(route ?? currentScreen);
}

/** Installs the `quorate` command on the PATH, and reports the result in a dialog. */
async function installCommandAndReport(appPackage: DesktopPackage): Promise<void> {
  try {
    const detail = `It is ${await installCommand(appPackage)}.`;
    await dialog.showMessageBox({ message: 'You can use the command quorate in new terminals.', detail });
  } catch (error) {
    dialog.showErrorBox('The command was not installed', error instanceof Error ? error.message : String(error));
  }
}

/**
 * Sets up the app once Electron is ready: permissions, the page's files, the connection to the backend, the menu and
 * the window.
 */
function start(): void {
  denyPermissions(session.defaultSession);
  protocol.handle(appScheme, (request) => serveAppFile(join(distFolder, 'renderer'), request));
  ipcMain.on('quorate:connect', (event) => {
    // Only Quorate's own page in the top frame may connect, since the backend controls the container engine, which
    // amounts to root access.
    const frame = event.senderFrame;
    if (frame !== null && frame.parent === null && frame.origin === appOrigin) backend.connect(event.sender);
  });
  const appPackage = findPackageWithoutCommand(homedir());
  const onInstallCommand = appPackage === null ? null : () => void installCommandAndReport(appPackage);
  installMenu(process.platform, () => app.showAboutPanel(), onInstallCommand);
  // This handler is registered only here because macOS can send `activate` before the app is ready, when no window can
  // be opened.
  app.on('activate', () => showWindow(currentScreen));
  openDeepLink(deepLinkBeforeReady ?? findDeepLinkArgument(process.argv));
}

protocol.registerSchemesAsPrivileged([
  { scheme: appScheme, privileges: { standard: true, secure: true, supportFetchAPI: true } },
]);
if (!app.requestSingleInstanceLock()) app.quit();
else {
  // An unpackaged app would register Electron's bare binary as the handler of deep links.
  if (app.isPackaged) app.setAsDefaultProtocolClient('quorate');
  app.setAboutPanelOptions({
    applicationName: 'Quorate',
    applicationVersion: app.getVersion(),
    copyright: 'Apache-2.0',
  });
  app.on('web-contents-created', (_event, contents) => restrictNavigation(contents));
  app.on('second-instance', (_event, argv) => openDeepLink(findDeepLinkArgument(argv)));
  app.on('open-url', (event, deepLink) => {
    event.preventDefault();
    if (app.isReady()) openDeepLink(deepLink);
    else deepLinkBeforeReady = deepLink;
  });
  app.on('window-all-closed', () => {
    if (process.platform !== 'darwin') app.quit();
  });
  // Defer the first attempt to quit until the backend has exited, then quit again.
  let isBackendStopped = false;
  app.on('before-quit', (event) => {
    if (isBackendStopped) return;
    event.preventDefault();
    void backend.end().then(() => {
      isBackendStopped = true;
      app.quit();
    });
  });
  void app.whenReady().then(start);
}
