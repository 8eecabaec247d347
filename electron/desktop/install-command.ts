import { execFile } from 'node:child_process';
import { lstat, mkdir, readFile, readlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { replaceFile } from '../lib/files/drafts.ts';

/** What the command has to start. */
export type Package =
  /** `resources` is the folder of that name in the app. */
  | { readonly kind: 'mac'; readonly resources: string }
  | { readonly kind: 'AppImage'; readonly file: string; readonly home: string };

/** The package that this app is from, or null if its installer adds `quorate` to the PATH: deb, rpm and Windows. */
export function packageWithoutCommand(home: string): Package | null {
  if (process.platform === 'darwin') return { kind: 'mac', resources: process.resourcesPath };
  const file = process.env['APPIMAGE'];
  return file === undefined ? null : { kind: 'AppImage', file, home };
}

/**
 * Adds `quorate` to the PATH, or replaces the one that this function has added earlier. On macOS the system asks for a
 * password.
 * @returns the path of the command
 * @throws Error if there is another program of this name, or the folder is not writable
 */
export async function installCommand(app: Package): Promise<string> {
  const path = app.kind === 'mac' ? '/usr/local/bin/quorate' : join(app.home, '.local', 'bin', 'quorate');
  if (!(await isFree(path))) throw new Error(`${path} belongs to another installation. Remove it, then try again.`);
  if (app.kind === 'mac') await linkAsRoot(join(app.resources, 'bin', 'quorate'), path);
  else {
    await mkdir(dirname(path), { recursive: true });
    await replaceFile(path, appImageScript(app.file), 0o755);
  }
  return path;
}

const mark = "# Added by Quorate's AppImage";

/**
 * Starts the command line in a mounted AppImage. Its AppRun adds `--no-sandbox` where user namespaces are missing,
 * unless the option is already there. As Node would reject it, it is always there, as an argument that is dropped.
 */
function appImageScript(file: string): string {
  const start = 'process.argv.splice(1, 1, "quorate"); import(process.env.APPDIR + "/resources/cli/dist/cli.js")';
  const quoted = `'${file.replaceAll("'", "'\\''")}'`;
  return `#!/bin/sh\n${mark}\nexport ELECTRON_RUN_AS_NODE=1\nexec ${quoted} --eval '${start}' -- --no-sandbox "$@"\n`;
}

async function isFree(path: string): Promise<boolean> {
  const entry = await lstat(path).catch(() => null);
  if (entry === null) return true;
  if (entry.isSymbolicLink()) return (await readlink(path)).endsWith('.app/Contents/Resources/bin/quorate');
  return (await readFile(path, 'utf8')).includes(mark);
}

/** Creates a link in a folder of root. The system asks the user for permission. */
async function linkAsRoot(target: string, path: string): Promise<void> {
  const command =
    '"mkdir -p " & quoted form of item 1 of argv & " && ln -sf " & quoted form of item 2 of argv & " " & quoted form of item 3 of argv';
  const script = ['on run argv', `do shell script ${command} with administrator privileges`, 'end run'];
  await promisify(execFile)('osascript', [...script.flatMap((line) => ['-e', line]), dirname(path), target, path]);
}
