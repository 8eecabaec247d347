import { LabError } from '../../../shared/errors.ts';
import type { Engine } from '../engine.ts';
import type { Suite } from '../../lib/debian-suites.ts';
import { hasProgram, thisHost } from '../../lib/host.ts';
import { debootstrap } from './debootstrap.ts';
import { mmdebstrap } from './mmdebstrap.ts';

export interface BaseImageOptions {
  readonly engine: Engine;
  /** Whether Debian may be bootstrapped on this machine: only on Linux. */
  readonly canBootstrap: boolean;
  /** By default, whether this process is. */
  readonly isRoot?: boolean | undefined;
  readonly suite: Suite;
}

/** The tag of a base image of this suite that the engine has, or null. */
export async function findBaseImage(engine: Engine, suite: Suite): Promise<string | null> {
  for (const tag of [`quorate/base:${suite}`, `debian:${suite}-slim`]) if (await engine.images.has(tag)) return tag;
  return null;
}

/**
 * Returns the tag of a base image: an existing one, else a pulled one, else a bootstrapped one. Another suite is never
 * a substitute, because the suite decides which version of a product a lab runs.
 * @throws LabError 'image/unavailable' with what was tried
 */
export async function ensureBaseImage(
  options: BaseImageOptions,
  onLine: (line: string) => void,
  signal: AbortSignal,
): Promise<string> {
  const { engine, suite, canBootstrap, isRoot = process.getuid?.() === 0 } = options;
  const present = await findBaseImage(engine, suite);
  if (present !== null) return present;
  const tried: string[] = [];
  let fix = `Save the image on a machine that has it, then load it here: \`${engine.traits.cli} load < quorate-base.tar\``;
  const [program, bootstrap] = (canBootstrap ? await findBootstrap(isRoot) : null) ?? [];
  if (bootstrap === undefined && canBootstrap) fix = installFix(isRoot);
  const attempt = async (what: string, work: () => Promise<void>): Promise<boolean> => {
    onLine(what);
    try {
      await work();
      return true;
    } catch (error) {
      if (!(error instanceof LabError) || error.code === 'cancelled') throw error;
      const reason = [error.message, error.detail].filter(Boolean).join('\n');
      tried.push(`${what}\n${reason}`);
      fix = error.fix ?? fix;
      onLine(reason);
      return false;
    }
  };
  const pulled = `debian:${suite}-slim`;
  if (await attempt(`Pull ${pulled}`, () => engine.images.pull(pulled, onLine, signal))) return pulled;
  if (bootstrap !== undefined) {
    const tag = `quorate/base:${suite}`;
    const build = () => bootstrap(suite, (tar) => engine.images.import({ tag, tar }, signal), onLine, signal);
    if (await attempt(`Bootstrap Debian (${suite}) with ${program}`, build)) return tag;
  }
  throw new LabError('image/unavailable', 'The base image is missing, and could be neither pulled nor built.', {
    fix,
    detail: tried.join('\n\n'),
  });
}

/** The installed program that can build the image for this user. mmdebstrap is faster, and needs no root. */
async function findBootstrap(isRoot: boolean) {
  if (await hasProgram(thisHost(), 'mmdebstrap')) return ['mmdebstrap', mmdebstrap] as const;
  return isRoot && (await hasProgram(thisHost(), 'debootstrap')) ? (['debootstrap', debootstrap] as const) : null;
}

function installFix(isRoot: boolean): string {
  const install = 'apt-get install mmdebstrap debian-archive-keyring';
  return `Install the program that can build it, then try again: \`${isRoot ? install : `sudo ${install} uidmap`}\``;
}
