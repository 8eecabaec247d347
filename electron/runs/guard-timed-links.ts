import { setTimeout as sleep } from 'node:timers/promises';
import { toWireError } from '../../shared/errors.ts';
import { linksFound, type LinkEdit } from '../engines/links.ts';
import { takeProcessLock } from '../state/process-lock.mjs';
import { guardLinks } from './guard-links.ts';
import type { GuardDeps } from './guard-now.ts';

/** In ms. `lead`: how long before an end the guard begins to look, which has to cover a node that hangs. The others are pauses. */
const times = { lead: 20_000, near: 500, far: 2000 } as const;

const withoutTimed: LinkEdit = (now) => now.filter(({ until }) => until === undefined);

/**
 * Judges the end of timed faults as it comes, since the user can change a manager's rules while they last. Resolves when the lab has none left.
 * @param keep makes them last, so that only `heal` ends them, behind the guard
 * @throws LabError 'input/unknown' if the lab is destroyed | 'engine/*'
 */
export async function guardTimedLinks(
  deps: GuardDeps,
  lab: string,
  keep: () => Promise<unknown>,
  signal: AbortSignal,
): Promise<void> {
  // A process that keeps the lock for this long has seen the new faults, too.
  const release = await takeProcessLock(`timed links of ${lab}`, 2 * times.far);
  if (release === null) return;
  try {
    let endsAt = await nextEnd(deps, lab);
    while (endsAt < Infinity) {
      const isNear = endsAt - Date.now() < times.lead;
      try {
        if (isNear && (await endLosesData(deps, lab))) await keep();
        else await sleep(isNear ? times.near : times.far, undefined, { signal });
        endsAt = await nextEnd(deps, lab);
      } catch (error) {
        // An engine that fails now can respond again before the fault ends.
        if (!toWireError(error).code.startsWith('engine/') || Date.now() > endsAt) throw error;
        await sleep(times.near, undefined, { signal });
      }
    }
  } finally {
    release();
  }
}

/** When the next fault ends. Infinity if none does. */
async function nextEnd({ labs }: GuardDeps, lab: string): Promise<number> {
  const ends = linksFound(await labs.find(lab)).map(({ until = Infinity }) => until);
  return Math.min(...ends.filter((at) => at > Date.now()));
}

async function endLosesData(deps: GuardDeps, lab: string): Promise<boolean> {
  try {
    await guardLinks(deps, lab, withoutTimed, '');
    return false;
  } catch (error) {
    if (toWireError(error).reason === 'loses-data') return true;
    throw error;
  }
}
