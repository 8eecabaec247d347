import { FuseV1Options } from '@electron/fuses';
import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

const root = join(import.meta.dirname, '..', '..');
const run = promisify(execFile);

/** What electron/fuses looks for in the binary. The wire's version, the number of fuses and their states follow it. */
const sentinel = 'dL7pKGdnNz796PbbjQWNKmHXBZaB9tsX';
const fuseCount = Object.values(FuseV1Options).filter((value) => typeof value === 'number').length;

/**
 * Takes the place of Electron's binary. Like that, it runs as Node if the variable says so, and otherwise runs the
 * `main` of `resources/app/package.json`.
 */
const programScript = `#!/bin/sh
[ "$ELECTRON_RUN_AS_NODE" = 1 ] && exec '${process.execPath}' "$@"
exec '${process.execPath}' "$(dirname "$0")/resources/app" "$@"
`;

/**
 * Builds the Debian package with `npm run package`, and unpacks it. Only Electron's binary and `fpm` are replaced.
 * @returns the path of the app's program
 */
export async function buildAndUnpackPackage(targetFolder: string): Promise<string> {
  const work = await mkdtemp(join(tmpdir(), 'quorate-pack-'));
  try {
    const [electron, output] = [join(work, 'electron'), join(work, 'release')];
    await mkdir(join(electron, 'resources'), { recursive: true });
    // All fuses are on, so that each one that is off in the package was turned off.
    const fuses = [Buffer.from(sentinel), Buffer.from([1, fuseCount]), Buffer.alloc(fuseCount, '1'), Buffer.alloc(64)];
    await writeFile(join(electron, 'electron'), Buffer.concat([Buffer.from(programScript), ...fuses]), { mode: 0o755 });
    const settings = [`electronDist=${electron}`, `directories.output=${output}`, 'extraMetadata.homepage=file:///'];
    const options = ['--linux', 'deb', ...settings.map((setting) => `-c.${setting}`)];
    await run(process.execPath, [join(root, 'electron', 'setup', 'package.mjs'), ...options], {
      env: { ...process.env, CUSTOM_FPM_PATH: join(import.meta.dirname, 'fpm-double.mjs') },
    });
    const [name = ''] = (await readdir(output)).filter((file) => file.endsWith('.deb'));
    await run('dpkg-deb', ['--extract', join(output, name), targetFolder]);
    await run('dpkg-deb', ['--control', join(output, name), join(targetFolder, 'DEBIAN')]);
    return join(targetFolder, 'opt', 'Quorate', 'quorate-desktop');
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}
