import type { App } from 'electron';
import { execFile } from 'node:child_process';
import { lstat, mkdir, readFile, readlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { replaceFile } from '../lib/files/drafts.ts';

/** A packaged desktop app for which the `quorate` command has to be installed separately. */
export type DesktopPackage =
  /** `resources` is the path of the app bundle's Resources folder. */
  | { readonly kind: 'mac'; readonly resources: string; readonly isInApplicationsFolder: boolean }
  | { readonly kind: 'AppImage'; readonly file: string; readonly home: string };

/**
 * Returns the package that this app runs from, or null if its installer already adds `quorate` to the PATH (deb, rpm
 * and Windows). It is also null for an app that runs from a clone, where Electron's own bundle has no such command.
 */
export function findPackageWithoutCommand(
  app: Pick<App, 'isPackaged' | 'isInApplicationsFolder'>,
  home: string,
  { platform, env, resourcesPath }: Pick<NodeJS.Process, 'platform' | 'env' | 'resourcesPath'> = process,
): DesktopPackage | null {
  if (!app.isPackaged) return null;
  if (platform === 'darwin')
    return { kind: 'mac', resources: resourcesPath, isInApplicationsFolder: app.isInApplicationsFolder() };
  // The variables can be inherited from another AppImage, such as an editor in whose terminal Quorate was started.
  const { APPIMAGE: file, APPDIR: mountFolder } = env;
  const isOwnAppImage = file !== undefined && mountFolder !== undefined && resourcesPath.startsWith(`${mountFolder}/`);
  return isOwnAppImage ? { kind: 'AppImage', file, home } : null;
}

/**
 * Installs the `quorate` command on the PATH, replacing one that this function installed earlier. On macOS the system
 * prompts for a password.
 * @returns the path of the command
 * @throws Error if there is another program of this name, if the folder is not writable, or if the app's own path is
 *   temporary
 */
export async function installCommand(app: DesktopPackage): Promise<string> {
  // The path of an app in its disk image, or of one that Gatekeeper has translocated, disappears with this run.
  if (app.kind === 'mac' && !app.isInApplicationsFolder)
    throw new Error('Move Quorate to the folder Applications, open it from there, and try again.');
  const path = app.kind === 'mac' ? '/usr/local/bin/quorate' : join(app.home, '.local', 'bin', 'quorate');
  if (!(await canOverwrite(path)))
    throw new Error(`${path} belongs to another installation. Remove it, then try again.`);
  if (app.kind === 'mac') await linkAsRoot(join(app.resources, 'bin', 'quorate'), path);
  else {
    await mkdir(dirname(path), { recursive: true });
    await replaceFile(path, appImageScript(app.file), 0o755);
  }
  return path;
}

const scriptMarker = "# Added by Quorate's AppImage";

/**
 * Builds the script that runs the CLI inside the AppImage, with Electron acting as Node.
 *
 * Where user namespaces are missing, the AppImage's launcher (AppRun) adds `--no-sandbox`, which Node would reject. The
 * launcher adds nothing if the option is already present. So the script always passes the option after `--`, where Node
 * ignores it. `bootstrapCode` then replaces the option in `process.argv` with the program's name, and loads the CLI.
 */
function appImageScript(file: string): string {
  const bootstrapCode =
    'process.argv.splice(1, 1, "quorate"); import(process.env.APPDIR + "/resources/app/dist/cli.js")';
  const quoted = `'${file.replaceAll("'", "'\\''")}'`;
  return `#!/bin/sh\n${scriptMarker}\nexport ELECTRON_RUN_AS_NODE=1\nexec ${quoted} --eval '${bootstrapCode}' -- --no-sandbox "$@"\n`;
}

/** Checks whether the path is unused, or holds a command that Quorate installed. */
async function canOverwrite(path: string): Promise<boolean> {
  const entry = await lstat(path).catch(() => null);
  if (entry === null) return true;
  if (entry.isSymbolicLink()) return (await readlink(path)).endsWith('.app/Contents/Resources/bin/quorate');
  return (await readFile(path, 'utf8')).includes(scriptMarker);
}

/** Creates a symbolic link in a folder owned by root. macOS prompts the user for permission. */
async function linkAsRoot(target: string, path: string): Promise<void> {
  // AppleScript for `mkdir -p FOLDER && ln -sf TARGET PATH`, with the three values taken from the arguments.
  const command =
    '"mkdir -p " & quoted form of item 1 of argv & " && ln -sf " & quoted form of item 2 of argv & " " & quoted form of item 3 of argv';
  const script = ['on run argv', `do shell script ${command} with administrator privileges`, 'end run'];
  await promisify(execFile)('osascript', [...script.flatMap((line) => ['-e', line]), dirname(path), target, path]);
}
