import { LabError } from '../../../shared/errors.ts';

/** Matches how a registry refuses a client that has pulled too often (OCI distribution spec, `TOOMANYREQUESTS`). */
export const rateLimitPattern = /toomanyrequests|pull rate limit|429 Too Many Requests/i;

/**
 * Patterns in the output of a failed build (from apt or the engine), each with the fix to suggest. The first match
 * wins.
 */
const fixes: readonly (readonly [RegExp, string])[] = [
  [
    /No space left on device|don't have enough free space/i,
    'The disk is full. Free some space, then deploy again. `quorate doctor --clean` removes old images.',
  ],
  [
    /Temporary failure resolving|Could not resolve|Could not connect|Unable to connect|Failed to fetch/,
    'Containers cannot download Debian packages. Check the network, DNS and proxy of the engine, then deploy again.',
  ],
  [
    rateLimitPattern,
    'The registry has refused more pulls without a login. Log in with the command of your engine, and pull the image of the `FROM` line with it. Then deploy again.',
  ],
  [
    /stat dist\/|"\/dist": not found/,
    'The programs for the nodes are not built. Run `npm run build` in the clone, then deploy again.',
  ],
];

/** The line with which Docker's classic builder or Podman begins a step. */
const stepPattern = /^(?:\[\d+\/\d+\] )?step \d+\/\d+ ?: /i;
/** What the engines print about the containers and images of a step. */
const bookkeepingPattern = /^ ?--?-> |^Removing intermediate container /;

/**
 * Picks the line of a failed build's log that best names the cause: apt's first error, or else the last output of the
 * failed step, or else the engine's own error, which ends the log.
 */
export function findBuildCause(log: string): string {
  const lines = log.split('\n');
  const output = lines
    .slice(lines.findLastIndex((line) => stepPattern.test(line)) + 1, -1)
    .filter((line) => !bookkeepingPattern.test(line));
  return (output.find((line) => line.startsWith('E: ')) ?? output.at(-1) ?? lines.at(-1) ?? '').trim();
}

/** Adds a suggested fix to the error of a failed image build. Returns any other error unchanged. */
export function addBuildFix(error: unknown, generalFix = 'The output says why. A deploy builds it again.'): unknown {
  if (!(error instanceof LabError) || error.code !== 'image/build-failed' || error.fix !== undefined) return error;
  const { code, message, detail = '' } = error;
  const fix = fixes.find(([pattern]) => pattern.test(detail))?.[1] ?? generalFix;
  return new LabError(code, message, { cause: error, detail, fix });
}
