// This file is JavaScript in the syntax of Node 12, because it has to tell an old Node that it is too old.

/**
 * The older versions of Node that all locked packages support, as in `engines` of package.json. Each entry reaches to
 * the end of its major version.
 */
const supportedSeries = [
  { major: 20, fromMinor: 19 },
  { major: 22, fromMinor: 13 },
];
/** From this major version on, every version is supported. */
const firstOpenMajor = 24;

/** Whether Quorate runs on a version of Node. @param {string} version e.g. `22.11.0` */
export function isSupportedNode(version) {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  return major >= firstOpenMajor || supportedSeries.some((one) => one.major === major && minor >= one.fromMinor);
}

/** Ends the process with an explanation and the exit code 1 if Quorate does not run on this version of Node. */
export function checkNode() {
  if (isSupportedNode(process.versions.node)) return;
  const series = supportedSeries.map(({ major, fromMinor }) => `${major} (from ${major}.${fromMinor})`).join(', ');
  process.stderr.write(
    `Quorate needs Node ${series}, or ${firstOpenMajor} and later. This is ${process.versions.node}.\n` +
      '→ Install the newest LTS release of Node.\n',
  );
  process.exit(1);
}
