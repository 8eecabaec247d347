import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { ownGroup, say, untilClosed } from './say.mjs';

const opener = { darwin: 'open', win32: 'explorer.exe' }[process.platform] ?? 'xdg-open';

/**
 * Serves the app and prints its address, until the server ends. Resolves to its exit code.
 * @param {string} root top folder of the project
 * @param {readonly string[]} args of the server
 * @param {boolean} opens whether to open the address in the default browser
 */
export async function runInBrowser(root, args, opens) {
  const server = spawn(process.execPath, [join(root, 'dist', 'serve.js'), ...args], {
    ...ownGroup,
    stdio: ['inherit', 'pipe', 'inherit'],
  });
  const folder = opens ? privateFolder(root) : null;
  const lines = createInterface({ input: server.stdout }).on('line', (line) => process.stdout.write(`${line}\n`));
  if (folder !== null) lines.once('line', (url) => open(url, folder));
  try {
    return await untilClosed(server);
  } finally {
    if (folder !== null) rmSync(folder, { recursive: true, force: true });
  }
}

/** In the project if this user can write there, since Ubuntu's browsers are snaps, which cannot read /tmp. */
function privateFolder(root) {
  try {
    return mkdtempSync(join(root, 'node_modules', '.quorate-open-'));
  } catch {
    return mkdtempSync(join(tmpdir(), 'quorate-open-'));
  }
}

/**
 * Opens a file that leads to the address: that contains the token, and other users can read the arguments of a browser.
 */
function open(url, folder) {
  const page = join(folder, 'quorate.html');
  writeFileSync(
    page,
    `<!doctype html><meta http-equiv="refresh" content="0;url=${url}"><a href="${url}">Open Quorate</a>\n`,
  );
  const failed = () => say(`${opener} could not open a browser. Open the address yourself.`);
  spawn(opener, [page], { detached: true, stdio: 'ignore' })
    .on('error', failed)
    // explorer.exe always ends with 1.
    .on('exit', (code) => code !== 0 && process.platform !== 'win32' && failed())
    .unref();
}
