import { shell } from 'electron';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { DraftGuard } from '../lib/files/draft-guard.ts';
import { thisHost } from '../lib/host.ts';

/** How long a browser has to start and to read the file that redirects it. */
const redirectLifetimeMs = 120_000;

/**
 * Opens an address that contains the access token in the default browser. On Linux, the address would become an
 * argument of a process, which other users can read. So the browser gets a private file that redirects to it.
 * @throws the errors of `node:fs`, and Electron's if no program can open it
 */
export async function openBrowser(url: string): Promise<void> {
  if (process.platform !== 'linux') return shell.openExternal(url);
  // Ubuntu's browsers are snaps, which can read neither /tmp nor the hidden folders of the home.
  const folder = await mkdtemp(join(thisHost().home, 'quorate-open-'));
  const guard = new DraftGuard();
  guard.removeOnExit(Buffer.from(folder));
  const remove = () => rm(folder, { recursive: true, force: true }).then(() => guard.dismiss());
  setTimeout(() => void remove(), redirectLifetimeMs).unref();
  const page = join(folder, 'quorate.html');
  await writeFile(page, `<!doctype html><meta http-equiv="refresh" content="0;url=${url}">\n`);
  // Unlike this call, `shell.openPath` never resolves on Linux (`OpenPath` in platform_util_linux.cc).
  await shell.openExternal(pathToFileURL(page).href);
}
