import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { ownProcessGroupOptions, say, waitForChildExit } from './say.mjs';

/** The program that opens a file in the default browser on this system. */
const openProgram = { darwin: 'open', win32: 'explorer.exe' }[process.platform] ?? 'xdg-open';

/**
 * Starts the web server and prints its address. Resolves to the server's exit code when it exits.
 * @param {string} root the project's top folder
 * @param {readonly string[]} args the arguments of the server
 * @param {boolean} shouldOpen whether to open the address in the default browser
 */
export async function runInBrowser(root, args, shouldOpen) {
  const server = spawn(process.execPath, [join(root, 'dist', 'serve.js'), ...args], {
    ...ownProcessGroupOptions,
    stdio: ['inherit', 'pipe', 'inherit'],
  });
  const redirectFolder = shouldOpen ? createPrivateFolder(root) : null;
  const outputLines = createInterface({ input: server.stdout }).on('line', (line) => process.stdout.write(`${line}\n`));
  // The server's first line of output is its address.
  if (redirectFolder !== null) outputLines.once('line', (url) => openInBrowser(url, redirectFolder));
  try {
    return await waitForChildExit(server);
  } finally {
    if (redirectFolder !== null) rmSync(redirectFolder, { recursive: true, force: true });
  }
}

/**
 * Creates a folder that only this user can read. It is in the project if that is writable, and otherwise in /tmp, which
 * Ubuntu's browsers cannot read because they are snaps.
 */
function createPrivateFolder(root) {
  try {
    return mkdtempSync(join(root, 'node_modules', '.quorate-open-'));
  } catch {
    return mkdtempSync(join(tmpdir(), 'quorate-open-'));
  }
}

/**
 * Opens the address in the browser through a private HTML file that redirects to it. The address contains the access
 * token, so it must not be an argument of the browser's process, which other users can read.
 */
function openInBrowser(url, folder) {
  const page = join(folder, 'quorate.html');
  writeFileSync(
    page,
    `<!doctype html><meta http-equiv="refresh" content="0;url=${url}"><a href="${url}">Open Quorate</a>\n`,
  );
  const reportFailure = () => say(`${openProgram} could not open a browser. Open the address yourself.`);
  spawn(openProgram, [page], { detached: true, stdio: 'ignore' })
    .on('error', reportFailure)
    // The exit code of explorer.exe means nothing, because it is always 1.
    .on('exit', (code) => {
      if (code !== 0 && process.platform !== 'win32') reportFailure();
    })
    .unref();
}
