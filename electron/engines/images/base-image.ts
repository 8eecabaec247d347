import type { Readable } from 'node:stream';
import { LabError } from '../../../shared/errors.ts';
import type { Engine } from '../engine.ts';
import { debianVersions, type DebianSuite } from '../../lib/debian-suites.ts';
import { hasProgram, thisHost } from '../../lib/host.ts';
import type { BootstrapSource } from './bootstrap-common.ts';
import { debianArchiveUrl, findFailedMirror, isMissingSuiteError } from '../debian-archive.ts';
import { rateLimitPattern } from './build-fix.ts';
import { debootstrap } from './debootstrap.ts';
import { mmdebstrap } from './mmdebstrap.ts';

/** Which Debian base image is needed in which engine, and how it may be obtained. */
export interface BaseImageOptions {
  readonly engine: Engine;
  /** Whether the image may be bootstrapped, i.e. built from Debian's packages on this machine. That needs Linux. */
  readonly canBootstrap: boolean;
  /** Whether the user is root. Defaults to whether this process runs as root. */
  readonly isRoot?: boolean | undefined;
  /** The Debian release. */
  readonly suite: DebianSuite;
}

/** Lists two names under which the registry has Debian's official image of a suite. */
const listRegistryTags = (suite: DebianSuite) => [`debian:${suite}-slim`, `debian:${debianVersions[suite]}-slim`];

/**
 * Whether an engine has an image on which it can build. An image for another processor makes the build fail with the
 * containerd image store, and the nodes run emulated with the older store.
 */
export const canBuildOn = async ({ images }: Engine, tag: string): Promise<boolean> =>
  (await images.exists(tag)) && (await images.hasOtherArchitecture?.(tag)) !== true;

/** Returns the tag of a base image of this Debian suite if the engine has one for its processor, or else null. */
export async function findBaseImage(engine: Engine, suite: DebianSuite): Promise<string | null> {
  for (const tag of [`quorate/base:${suite}`, ...listRegistryTags(suite)])
    if (await canBuildOn(engine, tag)) return tag;
  return null;
}

/** Returns a name of Debian's image that the engine does not have, since a pull would replace the user's image. */
async function findFreeRegistryTag(engine: Engine, suite: DebianSuite): Promise<string | null> {
  for (const tag of listRegistryTags(suite)) if (!(await engine.images.exists(tag))) return tag;
  return null;
}

/**
 * Makes sure that the engine has a Debian base image, and returns its tag. Uses an existing image, else pulls one, else
 * bootstraps one. Another suite is never substituted, because the suite determines which version of a product a lab
 * runs.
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
  const { cli } = engine.traits;
  const registryTag = await findFreeRegistryTag(engine, suite);
  const failedAttempts =
    registryTag === null
      ? [`${listRegistryTags(suite).join(' and ')} are for another processor than the engine's.`]
      : [];
  // Quorate sends no credentials, whereas the engine's own command uses those of its login.
  const pullCommand = `\`${cli} pull ${registryTag ?? `debian:${suite}-slim`}\``;
  let fix = `Pull it with ${pullCommand}. Without a registry, save the image on a machine that has it, then load it here: \`${cli} load < quorate-base.tar\``;
  const bootstrapProgram = canBootstrap ? await findBootstrapProgram(isRoot) : null;
  if (canBootstrap && bootstrapProgram === null && (await hasProgram(thisHost(), 'apt-get')))
    fix = describeInstallFix(isRoot);
  // Runs one method of getting the image, and returns whether it worked. A failure is recorded for the final error, and
  // its fix, if it has one, replaces the general one.
  const tryMethod = async (methodTitle: string, work: () => Promise<void>): Promise<boolean> => {
    onLine(methodTitle);
    try {
      await work();
      return true;
    } catch (error) {
      if (!(error instanceof LabError) || error.code === 'cancelled') throw error;
      const reason = [error.message, error.detail].filter(Boolean).join('\n');
      failedAttempts.push(`${methodTitle}\n${reason}`);
      fix = error.fix ?? fix;
      onLine(reason);
      return false;
    }
  };
  const tryPull = (tag: string) => tryMethod(`Pull ${tag}`, () => engine.images.pull(tag, onLine, signal));
  if (registryTag !== null && (await tryPull(registryTag))) return registryTag;
  const isRateLimited = failedAttempts.some((attempt) => rateLimitPattern.test(attempt));
  if (bootstrapProgram !== null) {
    const { name: programName, bootstrap } = bootstrapProgram;
    const tag = `quorate/base:${suite}`;
    const importTar = (tar: Readable) => engine.images.import({ tag, tar }, signal);
    const build = () =>
      bootstrapFromAnyMirror((mirrors) => bootstrap({ suite, ...mirrors }, importTar, onLine, signal), onLine);
    if (await tryMethod(`Bootstrap Debian (${suite}) with ${programName}`, build)) return tag;
  }
  if (isRateLimited)
    fix = `The registry has refused more pulls without a login. Run \`${cli} login\` and ${pullCommand}, then try again.`;
  throw new LabError('image/unavailable', 'The base image is missing, and could be neither pulled nor built.', {
    fix,
    detail: failedAttempts.join('\n\n'),
  });
}

/**
 * Bootstraps from the program's default sources, which can include the suites of updates. If one of them has left the
 * mirrors, bootstraps from the release's own suite alone: on the mirror, or else in Debian's archive.
 */
async function bootstrapFromAnyMirror(
  bootstrap: (mirrors: Omit<BootstrapSource, 'suite'>) => Promise<void>,
  onLine: (line: string) => void,
): Promise<void> {
  let usualMirror: string | undefined;
  try {
    return await bootstrap({});
  } catch (error) {
    if (!isMissingSuiteError(error)) throw error;
    usualMirror = findFailedMirror(error);
  }
  for (const mirror of usualMirror === undefined ? [debianArchiveUrl] : [usualMirror, debianArchiveUrl]) {
    onLine(`A Debian suite has left the mirrors. Bootstrap from ${mirror}`);
    try {
      return await bootstrap({ mirror, usualMirror });
    } catch (error) {
      if (mirror === debianArchiveUrl || !isMissingSuiteError(error)) throw error;
    }
  }
}

/**
 * Finds an installed bootstrap program that this user can run. mmdebstrap is preferred, since it is faster and does not
 * need root.
 */
async function findBootstrapProgram(isRoot: boolean) {
  if (await hasProgram(thisHost(), 'mmdebstrap')) return { name: 'mmdebstrap', bootstrap: mmdebstrap };
  if (isRoot && (await hasProgram(thisHost(), 'debootstrap'))) return { name: 'debootstrap', bootstrap: debootstrap };
  return null;
}

function describeInstallFix(isRoot: boolean): string {
  const installCommand = 'apt-get install mmdebstrap debian-archive-keyring';
  return `Install the program that can build it, then try again: \`${isRoot ? installCommand : `sudo ${installCommand} uidmap`}\``;
}
