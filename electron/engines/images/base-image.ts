import { LabError } from '../../../shared/errors.ts';
import type { Engine } from '../engine.ts';
import type { DebianSuite } from '../../lib/debian-suites.ts';
import { hasProgram, thisHost } from '../../lib/host.ts';
import { debootstrap } from './debootstrap.ts';
import { mmdebstrap } from './mmdebstrap.ts';

/** Which Debian base image is needed in which engine, and how it may be obtained. */
export interface BaseImageOptions {
  readonly engine: Engine;
  /** Whether Debian may be bootstrapped on this machine, which is only possible on Linux. */
  readonly canBootstrap: boolean;
  /** Whether the user is root. Defaults to whether this process runs as root. */
  readonly isRoot?: boolean | undefined;
  readonly suite: DebianSuite;
}

/** Returns the tag of a base image of this Debian suite if the engine has one, or else null. */
export async function findBaseImage(engine: Engine, suite: DebianSuite): Promise<string | null> {
  for (const tag of [`quorate/base:${suite}`, `debian:${suite}-slim`]) if (await engine.images.has(tag)) return tag;
  return null;
}

/**
 * Makes sure that the engine has a Debian base image, and returns its tag. Uses an existing image, else pulls one, else
 * bootstraps one (builds it from Debian's packages on this machine). Another suite (Debian release) is never
 * substituted, because the suite determines which version of a product a lab runs.
 * @throws LabError 'image/unavailable' with what was tried
 */
export async function ensureBaseImage(
  options: BaseImageOptions,
  onLine: (line: string) => void,
  signal: AbortSignal,
): Promise<string> {
  const { engine, suite, canBootstrap, isRoot = process.getuid?.() === 0 } = options;
  const existingTag = await findBaseImage(engine, suite);
  if (existingTag !== null) return existingTag;
  const failedAttempts: string[] = [];
  let fix = `Save the image on a machine that has it, then load it here: \`${engine.traits.cli} load < quorate-base.tar\``;
  const [bootstrapName, bootstrap] = (canBootstrap ? await findBootstrap(isRoot) : null) ?? [];
  if (bootstrap === undefined && canBootstrap) fix = describeInstallFix(isRoot);
  // Runs one method of getting the image, and returns whether it worked. A failure is recorded for the final error.
  const attempt = async (what: string, work: () => Promise<void>): Promise<boolean> => {
    onLine(what);
    try {
      await work();
      return true;
    } catch (error) {
      if (!(error instanceof LabError) || error.code === 'cancelled') throw error;
      const reason = [error.message, error.detail].filter(Boolean).join('\n');
      failedAttempts.push(`${what}\n${reason}`);
      fix = error.fix ?? fix;
      onLine(reason);
      return false;
    }
  };
  const registryTag = `debian:${suite}-slim`;
  if (await attempt(`Pull ${registryTag}`, () => engine.images.pull(registryTag, onLine, signal))) return registryTag;
  if (bootstrap !== undefined) {
    const tag = `quorate/base:${suite}`;
    const build = () => bootstrap(suite, (tar) => engine.images.import({ tag, tar }, signal), onLine, signal);
    if (await attempt(`Bootstrap Debian (${suite}) with ${bootstrapName}`, build)) return tag;
  }
  throw new LabError('image/unavailable', 'The base image is missing, and could be neither pulled nor built.', {
    fix,
    detail: failedAttempts.join('\n\n'),
  });
}

/**
 * Finds an installed bootstrap program that this user can run, and returns its name and the function that runs it.
 * mmdebstrap is preferred, since it is faster and does not need root.
 */
async function findBootstrap(isRoot: boolean) {
  if (await hasProgram(thisHost(), 'mmdebstrap')) return ['mmdebstrap', mmdebstrap] as const;
  return isRoot && (await hasProgram(thisHost(), 'debootstrap')) ? (['debootstrap', debootstrap] as const) : null;
}

function describeInstallFix(isRoot: boolean): string {
  const install = 'apt-get install mmdebstrap debian-archive-keyring';
  return `Install the program that can build it, then try again: \`${isRoot ? install : `sudo ${install} uidmap`}\``;
}
