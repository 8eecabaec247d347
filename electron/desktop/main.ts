import { app, dialog } from 'electron';
import { inspect } from 'node:util';
import { thisHost } from '../lib/host.ts';
import { maskSecrets } from '../lib/secrets/mask-secrets.ts';
import { getStateFolder } from '../lib/user-folders.ts';
import { LogFile } from './log-file.ts';

/**
 * The entry point of the desktop app. It only loads the bundle of `launch.ts`, and makes sure that a failed start is
 * shown and ends the process. Electron itself would leave a process without a window.
 */
let hasFailed = false;

function failStart(error: unknown): void {
  if (hasFailed) return;
  hasFailed = true;
  const trace = maskSecrets(inspect(error));
  console.error(trace);
  const log = new LogFile(getStateFolder(thisHost()));
  log.write('app', `The start has failed: ${trace}`);
  const detail = `${maskSecrets(String(error))}\n\nThe log is ${log.path}.`;
  // On Linux, no dialog appears before the app is ready. That happens only after this module has run.
  void app
    .whenReady()
    .then(() => dialog.showErrorBox('Quorate could not start.', detail))
    .finally(() => app.exit(1));
}

process.on('uncaughtException', failStart).on('unhandledRejection', failStart);
try {
  const { launch } = (await import(new URL('launch.js', import.meta.url).href)) as typeof import('./launch.ts');
  // Later errors are not fatal. Electron shows an uncaught one in a dialog, if it has no other listener.
  launch().then(() => process.off('uncaughtException', failStart).off('unhandledRejection', failStart), failStart);
} catch (error) {
  failStart(error);
}
