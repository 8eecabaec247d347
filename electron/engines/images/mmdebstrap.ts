import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { extract, pack } from 'tar-stream';
import { LabError } from '../../../shared/errors.ts';
import {
  bootstrapFolder,
  getBaseConfigFiles,
  slimConfigFiles,
  waitForBootstrapProcess,
  type BootstrapSource,
  type ConfigFiles,
} from './bootstrap-common.ts';

/**
 * Debian's archive keyring, which Ubuntu's apt does not trust by default. Passing it saves mmdebstrap from searching
 * for the keys with gpg.
 */
const keyringPath = '/usr/share/keyrings/debian-archive-keyring.gpg';

/**
 * Paths that are left out of the image: device files, which only root can unpack; the host name and DNS settings that
 * were copied from this machine; and documentation and translations.
 */
const excludedPattern = /^\.\/(dev\/.|etc\/(hostname|resolv\.conf)$|usr\/share\/(man|info|locale)\/.)/;

/**
 * Builds the arguments for mmdebstrap. `setup/early-base.mjs` duplicates them, since it runs before this code is
 * compiled.
 */
export const buildMmdebstrapArgs = (suite: string): readonly string[] => [
  ...['--variant=minbase', '--format=tar', '--dpkgopt=force-unsafe-io'],
  `--mode=${process.getuid?.() === 0 ? 'root' : 'unshare'}`,
  ...(existsSync(keyringPath) ? [`--keyring=${keyringPath}`, '--skip=check/signed-by'] : []),
  suite,
];

/**
 * Bootstraps a minimal Debian with mmdebstrap (0.8 or later), and passes the resulting tar to `consumeTar`. Without
 * root, mmdebstrap works in a user namespace. It removes its temporary tree itself, even if this process is killed.
 * @throws LabError 'image/unavailable' with the last lines of mmdebstrap's output; 'cancelled'
 */
export async function mmdebstrap(
  source: BootstrapSource,
  consumeTar: (tar: Readable) => Promise<void>,
  onLine: (line: string) => void,
  signal: AbortSignal,
): Promise<void> {
  const env = { ...process.env, TMPDIR: bootstrapFolder };
  // The argument before the mirror is the target, where `-` is stdout.
  const mirrorArgs = source.mirror === undefined ? [] : ['-', source.mirror];
  const child = spawn('mmdebstrap', [...buildMmdebstrapArgs(source.suite), ...mirrorArgs], {
    env,
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  // The tar (about 130 MB) is buffered until it is complete, because an engine would import a truncated one as an
  // image.
  const tarChunks: Buffer[] = [];
  child.stdout.on('data', (bytes: Buffer) => tarChunks.push(bytes));
  // Signal the whole process group: mmdebstrap's first process ignores signals, and cleans up once the others have
  // exited.
  const stop = () => {
    if (child.pid !== undefined && child.exitCode === null) process.kill(-child.pid, 'SIGTERM');
  };
  try {
    await waitForBootstrapProcess(child, {
      programName: 'mmdebstrap',
      logStreams: [child.stderr],
      onLine,
      signal,
      stop,
    });
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    const isUserNamespaceError = /unshare|newuidmap|sub[ug]id/.test(extractErrorLines(error));
    if (!isUserNamespaceError) throw error;
    const fix =
      'It needs user namespaces: `sudo apt-get install uidmap`, and a range for your user in /etc/subuid and /etc/subgid';
    throw new LabError(error.code, error.message, { cause: error, detail: error.detail ?? '', fix });
  }
  await consumeTar(await slimBaseTar(Readable.from(tarChunks), getBaseConfigFiles(source)));
}

/** Returns mmdebstrap's errors and warnings: the lines that start with `E: ` or `W: `. */
const extractErrorLines = ({ detail = '' }: LabError) => (detail.match(/^[EW]: .*/gm) ?? []).join('\n');

/**
 * Filters mmdebstrap's tar into a slim base image, and adds its configuration files. mmdebstrap could do this itself,
 * but its options and hooks differ between versions.
 */
export async function slimBaseTar(tar: Readable, configFiles: ConfigFiles = slimConfigFiles): Promise<Readable> {
  const slimTar = pack();
  const packedTar = buffer(slimTar);
  for await (const entry of tar.pipe(extract())) {
    const { name, type } = entry.header;
    const content = await buffer(entry);
    const isReplacedByConfigFile = name.slice('./'.length) in configFiles;
    // Everything in /usr/share/doc except the copyright files.
    const isDocumentation =
      /^\.\/usr\/share\/doc\/(?!.*\/copyright$)/.test(name) && (type === 'file' || type === 'link');
    if (!isReplacedByConfigFile && !isDocumentation && !excludedPattern.test(name))
      slimTar.entry(entry.header, content);
  }
  for (const [path, { text, mode }] of Object.entries(configFiles)) slimTar.entry({ name: `./${path}`, mode }, text);
  slimTar.finalize();
  return Readable.from([await packedTar]);
}
