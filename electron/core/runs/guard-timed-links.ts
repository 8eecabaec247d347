import { setTimeout } from 'node:timers/promises';
import { LabError, toWireError } from '../../../shared/errors.ts';
import { linkLimits } from '../../../shared/model/link.ts';
import { linksFound, type LinkEdit } from '../../engines/links.ts';
import { takeProcessLock } from '../../lib/state/process-lock.mjs';
import { guardLinks } from './guard-links.ts';
import type { GuardDeps } from './guard-now.ts';

/**
 * In ms. `lead`: how long before an end the guard begins to look, which has to cover a node that hangs. The others are
 * pauses.
 */
const times = { lead: 20_000, near: 500, far: 2000 } as const;

/** What the job judges and waits with. Tests pass their own. */
const usualTools = {
  guard: guardLinks,
  sleep: (milliseconds: number, signal: AbortSignal): Promise<void> => setTimeout(milliseconds, undefined, { signal }),
};

const withoutTimed: LinkEdit = (now) => now.filter(({ until }) => until === undefined);

/**
 * Judges the end of timed faults as it comes, since the user can change a manager's rules while they last. Resolves
 * when the lab has none left. After a failure it tries again, for as long as a fault can still be in effect.
 * @param connect finds the engine of the lab. It is called again after each failure
 * @param keep makes them last, so that only `heal` ends them, behind the guard
 * @throws LabError 'input/unknown' if the lab is destroyed; the last failure if the last fault has ended unchecked
 */
export async function guardTimedLinks(
  connect: () => Promise<GuardDeps>,
  lab: string,
  keep: () => Promise<unknown>,
  signal: AbortSignal,
  { guard, sleep } = usualTools,
): Promise<void> {
  // A process that keeps the lock for this long has seen the new faults, too.
  const release = await takeProcessLock(`timed links of ${lab}`, 2 * times.far);
  if (release === null) return;
  const latestPossibleEnd = Date.now() + linkLimits.seconds * 1000;
  let lastEnd: number | undefined;
  let deps: GuardDeps | undefined;
  try {
    for (;;) {
      try {
        deps ??= await connect();
        const ends = await comingEnds(deps, lab);
        if (ends.length === 0) return;
        lastEnd = Math.max(lastEnd ?? 0, ...ends);
        const isNear = Math.min(...ends) - Date.now() < times.lead;
        if (isNear && (await endLosesData(guard, deps, lab))) await keep();
        else await sleep(isNear ? times.near : times.far, signal);
      } catch (error) {
        // A failing engine also shows as a failed command or a timeout, so every other error is retried.
        if (toWireError(error).code === 'input/unknown' || Date.now() > (lastEnd ?? latestPossibleEnd)) throw error;
        deps = undefined;
        await sleep(times.near, signal);
      }
    }
  } finally {
    release();
  }
}

/**
 * When the timed faults end.
 * @throws LabError 'engine/unreachable' if none is seen, but an unreachable node may have one
 */
async function comingEnds({ labs }: GuardDeps, lab: string): Promise<readonly number[]> {
  const found = await labs.find(lab);
  const ends = linksFound(found).flatMap(({ until = 0 }) => (until > Date.now() ? until : []));
  const unreachable = found.nodes.find(({ state }) => state === 'unreachable');
  if (ends.length === 0 && unreachable !== undefined)
    throw new LabError('engine/unreachable', `The engine does not report the faults of ${unreachable.node}.`);
  return ends;
}

async function endLosesData(guard: typeof guardLinks, deps: GuardDeps, lab: string): Promise<boolean> {
  try {
    await guard(deps, lab, withoutTimed, '');
    return false;
  } catch (error) {
    if (toWireError(error).reason === 'loses-data') return true;
    throw error;
  }
}
