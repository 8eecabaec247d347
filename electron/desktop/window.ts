import { BrowserWindow, nativeTheme, shell, type Session, type WebContents } from 'electron';
import { appOrigin } from './app-scheme.ts';
import type { WindowBounds } from './window-bounds.ts';

/**
 * Opens the app's window. It is shown at once, since `ready-to-show` does not always fire on Wayland (electron#48859).
 * The sandbox is enabled here and not with `app.enableSandbox()`, which removes the `--no-sandbox` that root and some
 * AppImages need.
 */
export function openWindow(preload: string, route: string, bounds: WindowBounds): BrowserWindow {
  const window = new BrowserWindow({
    ...bounds,
    // The colour `--bg` of renderer/lib/tokens.css, shown until the page is painted.
    backgroundColor: nativeTheme.shouldUseDarkColors ? '#0c1011' : '#eff1f1',
    title: 'Quorate',
    webPreferences: {
      preload,
      sandbox: true,
      contextIsolation: true,
      nodeIntegration: false,
      nodeIntegrationInWorker: false,
      nodeIntegrationInSubFrames: false,
      webSecurity: true,
      webviewTag: false,
      allowRunningInsecureContent: false,
      spellcheck: false,
    },
  });
  void window.loadURL(`${appOrigin}/index.html${route}`);
  return window;
}

/**
 * Keeps a window on Quorate's own page: denies navigation, frames, new windows and webviews. Web links open in the
 * default browser.
 */
export function restrictNavigation(contents: WebContents): void {
  const blockForeignUrl = (event: { preventDefault(): void; readonly url: string }) => {
    if (!event.url.startsWith(`${appOrigin}/`)) event.preventDefault();
  };
  contents.on('will-navigate', blockForeignUrl);
  contents.on('will-redirect', blockForeignUrl);
  contents.on('will-frame-navigate', blockForeignUrl);
  contents.on('will-attach-webview', (event) => event.preventDefault());
  contents.setWindowOpenHandler(({ url }) => {
    if (/^https?:\/\//.test(url)) void shell.openExternal(url);
    return { action: 'deny' };
  });
}

/** Denies all permissions, except that Quorate's own page can copy and paste. */
export function denyPermissions(session: Session): void {
  const isAllowed = (permission: string, origin: string) =>
    ['clipboard-sanitized-write', 'clipboard-read'].includes(permission) &&
    (origin === appOrigin || origin.startsWith(`${appOrigin}/`));
  session.setPermissionRequestHandler((_contents, permission, callback, details) =>
    callback(isAllowed(permission, details.requestingUrl)),
  );
  session.setPermissionCheckHandler((_contents, permission, origin) => isAllowed(permission, origin));
  session.setDevicePermissionHandler(() => false);
}
