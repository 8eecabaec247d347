import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { extract, pack } from 'tar-stream';
import { LabError } from '../../../shared/errors.ts';
import { parentFolder, slimFiles, waitFor } from './bootstrap-parts.ts';

/**
 * Ubuntu's apt does not trust Debian's keys by itself. With this file, mmdebstrap need not search for them with gpg.
 */
const keyring = '/usr/share/keyrings/debian-archive-keyring.gpg';

/** Devices, which only root can unpack; copies of this machine's files; documentation and translations. */
const leftOut = /^\.\/(dev\/.|etc\/(hostname|resolv\.conf)$|usr\/share\/(man|info|locale)\/.)/;

/** `setup/early-base.mjs` has the same ones, since it runs before this is built. */
export const mmdebstrapArguments = (suite: string): readonly string[] => [
  ...['--variant=minbase', '--format=tar', '--dpkgopt=force-unsafe-io'],
  `--mode=${process.getuid?.() === 0 ? 'root' : 'unshare'}`,
  ...(existsSync(keyring) ? [`--keyring=${keyring}`, '--skip=check/signed-by'] : []),
  suite,
];

/**
 * Bootstraps a small Debian with mmdebstrap (0.8 or later), and passes its tar to `use`. Without root, it works in a
 * user namespace. It removes its tree itself, also if this process is killed.
 * @param suite `trixie`, `bookworm`
 * @throws LabError 'image/unavailable' with the last lines of its output; 'cancelled'
 */
export async function mmdebstrap(
  suite: string,
  use: (tar: Readable) => Promise<void>,
  onLine: (line: string) => void,
  signal: AbortSignal,
): Promise<void> {
  const env = { ...process.env, TMPDIR: parentFolder };
  const child = spawn('mmdebstrap', mmdebstrapArguments(suite), {
    env,
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  // About 130 MB. An engine would import the beginning of a tar as an image, so it only gets a complete one.
  const tar: Buffer[] = [];
  child.stdout.on('data', (bytes: Buffer) => tar.push(bytes));
  // Its first process ignores signals, and cleans up when the others have ended.
  const stop = () => void (child.pid !== undefined && child.exitCode === null && process.kill(-child.pid, 'SIGTERM'));
  try {
    await waitFor(child, { name: 'mmdebstrap', output: [child.stderr], onLine, signal, stop });
  } catch (error) {
    if (!(error instanceof LabError) || !/unshare|newuidmap|sub[ug]id/.test(problems(error))) throw error;
    const fix =
      'It needs user namespaces: `sudo apt-get install uidmap`, and a range for your user in /etc/subuid and /etc/subgid';
    throw new LabError(error.code, error.message, { cause: error, detail: error.detail ?? '', fix });
  }
  await use(await slimBase(Readable.from(tar)));
}

const problems = ({ detail = '' }: LabError) => (detail.match(/^[EW]: .*/gm) ?? []).join('\n');

/** Makes a base image of mmdebstrap's tar. Its own options and hooks for this differ between its versions. */
export async function slimBase(tar: Readable): Promise<Readable> {
  const image = pack();
  const result = buffer(image);
  for await (const entry of tar.pipe(extract())) {
    const { name, type } = entry.header;
    const content = await buffer(entry);
    const isOurs = name.slice('./'.length) in slimFiles;
    const isManual = /^\.\/usr\/share\/doc\/(?!.*\/copyright$)/.test(name) && (type === 'file' || type === 'link');
    if (!isOurs && !isManual && !leftOut.test(name)) image.entry(entry.header, content);
  }
  for (const [path, { text, mode }] of Object.entries(slimFiles)) image.entry({ name: `./${path}`, mode }, text);
  image.finalize();
  return Readable.from([await result]);
}
