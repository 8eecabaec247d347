import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { DebianPackages } from './catalog.ts';

const run = promisify(execFile);
const script = join(import.meta.dirname, 'unpack.sh');

/**
 * The cache folder for downloaded engines, shared by all clones. It is not below a home folder, because a socket path
 * has at most 107 bytes.
 */
export const engineCacheFolder = process.env['QUORATE_ENGINES_CACHE'] ?? '/var/cache/quorate-engines';

/** Thrown if this machine cannot provide an engine. The message says why. */
export class EngineUnavailableError extends Error {}

/**
 * Returns a folder in which these Debian packages and their dependencies are unpacked. Downloads them if they are not
 * in the cache.
 * @throws EngineUnavailableError if there is no mirror, or the packages cannot be downloaded
 */
export async function ensureDebianTree({ suite, packages }: DebianPackages): Promise<string> {
  const hash = createHash('sha256')
    .update(await readFile(script))
    .update(packages.join(' '));
  const tree = join(engineCacheFolder, `${suite}-${hash.digest('hex').slice(0, 8)}`);
  await fillFromMirror(tree, suite, script, [suite, ...packages]);
  return tree;
}

/**
 * Has a script create a folder of the cache from Debian's packages, unless the folder exists.
 * @param args the script's arguments after the folder and the mirror
 * @throws EngineUnavailableError if there is no mirror, or the script fails
 */
export async function fillFromMirror(
  folder: string,
  suite: string,
  scriptPath: string,
  args: readonly string[],
): Promise<void> {
  if (existsSync(folder)) return;
  const mirror = await findDebianMirror();
  await mkdir(engineCacheFolder, { recursive: true });
  try {
    await run('sh', [scriptPath, folder, mirror, ...args], { timeout: 600_000 });
  } catch (cause) {
    const { stderr = '', killed = false } = cause as { stderr?: string; killed?: boolean };
    const why = killed ? 'not within 10 minutes' : stderr.trim().split('\n').slice(-3).join(' ');
    throw new EngineUnavailableError(`the packages of Debian ${suite} could not be downloaded: ${why}`, { cause });
  }
}

/** Returns the URL of the Debian mirror that this machine uses. @throws EngineUnavailableError */
export async function findDebianMirror(): Promise<string> {
  const queryApt = () =>
    run('apt-get', ['indextargets', '--format', '$(REPO_URI)', 'Created-By: Packages', 'Label: Debian']);
  const chosen = process.env['QUORATE_DEBIAN_MIRROR'];
  const mirror = chosen ?? (await queryApt()).stdout.split('\n')[0] ?? '';
  if (mirror !== '') return mirror;
  throw new EngineUnavailableError('apt knows no mirror of Debian: run `apt-get update`, or set QUORATE_DEBIAN_MIRROR');
}
