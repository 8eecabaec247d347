// This file is JavaScript in the syntax of Node 12, because it has to tell an old Node that it is too old.

/** @param {string} version e.g. `22.11.0` @param {number} major @param {number} minor */
function isAtLeast(version, major, minor) {
  const [ownMajor = 0, ownMinor = 0] = version.split('.').map(Number);
  return ownMajor > major || (ownMajor === major && ownMinor >= minor);
}

/**
 * Whether a version of Node can install and build Quorate, as in `engines` of package.json. For any other, npm silently
 * skips the native parts of the build tools, and Electron's installer cannot load.
 * @param {string} version
 */
export const canBuildQuorate = (version) =>
  isAtLeast(version, 22, 12) || (version.startsWith('20.') && isAtLeast(version, 20, 19));

/** Ends the process with an explanation and the exit code 1 if this version of Node cannot build Quorate. */
export function checkNodeForSetup() {
  if (!canBuildQuorate(process.versions.node)) refuse('20 (from 20.19), or 22.12 or later');
}

/** The same for the built command line, which needs none of the build tools. */
export function checkNodeForCommand() {
  if (!isAtLeast(process.versions.node, 20, 19)) refuse('20.19 or later');
}

/** @param {string} versions */
function refuse(versions) {
  process.stderr.write(
    `Quorate needs Node ${versions}. This is ${process.versions.node}.\n→ Install the newest LTS release of Node.\n`,
  );
  process.exit(1);
}
