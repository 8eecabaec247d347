import { setTimeout } from 'node:timers/promises';
import { LabError, toWireError } from '../../../shared/errors.ts';
import { linkLimits } from '../../../shared/model/link.ts';
import { listLinkFaultsOfResources, type LinkEdit } from '../../engines/links.ts';
import { takeProcessLock } from '../../lib/state/process-lock.mjs';
import { guardLinks } from './guard-links.ts';
import type { GuardDeps } from './guard-direct-change.ts';

/** How long before an expiry the checks start. This must be enough for a check even if a node hangs. */
const checkWindowMs = 20_000;
const pollIntervalInWindowMs = 500;
const idlePollIntervalMs = 2000;

/** The guard and the sleep function that `guardTimedLinks` uses. Tests pass their own. */
const defaultTools = {
  guard: guardLinks,
  sleep: (milliseconds: number, signal: AbortSignal): Promise<void> => setTimeout(milliseconds, undefined, { signal }),
};

const removeTimedFaults: LinkEdit = (links) => links.filter(({ until }) => until === undefined);

/**
 * A background job that checks the expiry of timed link faults for data loss shortly before it happens. An expiry can
 * reconnect a stale replica, which a failover manager may promote. The check made when the fault was set is not enough,
 * since the user can reconfigure the manager in the meantime.
 *
 * The job polls the lab's faults. If an expiry is near and would lose data, the job makes the faults permanent. It
 * resolves when the lab has no timed faults left. After a failure it retries for as long as a fault can still be in
 * effect.
 * @param connect finds the engine of the lab. It is called again after each failure
 * @param makePermanent removes the expiry from the faults, so that only `heal`, which is guarded, can end them
 * @throws LabError 'input/unknown' if the lab is destroyed; the last failure if the last fault expired unchecked
 */
export async function guardTimedLinks(
  connect: () => Promise<GuardDeps>,
  lab: string,
  makePermanent: () => Promise<unknown>,
  signal: AbortSignal,
  { guard, sleep } = defaultTools,
): Promise<void> {
  // If another process holds the lock for two idle polling intervals, that process has seen the new faults too, and
  // will guard them.
  const releaseLock = await takeProcessLock(`timed links of ${lab}`, 2 * idlePollIntervalMs);
  if (releaseLock === null) return;
  const maxFaultDurationMs = linkLimits.seconds * 1000;
  const latestPossibleExpiryAt = Date.now() + maxFaultDurationMs;
  let lastExpiryAt: number | undefined;
  let deps: GuardDeps | undefined;
  try {
    for (;;) {
      try {
        deps ??= await connect();
        const expiries = await listExpiries(deps, lab);
        if (expiries.length === 0) return;
        lastExpiryAt = Math.max(lastExpiryAt ?? 0, ...expiries);
        const isExpiryNear = Math.min(...expiries) - Date.now() < checkWindowMs;
        if (isExpiryNear && (await wouldExpiryLoseData(guard, deps, lab))) await makePermanent();
        else await sleep(isExpiryNear ? pollIntervalInWindowMs : idlePollIntervalMs, signal);
      } catch (error) {
        // An engine failure can also appear as a failed command or a timeout, so retry every error except an unknown
        // lab.
        const isLabUnknown = toWireError(error).code === 'input/unknown';
        const haveAllFaultsExpired = Date.now() > (lastExpiryAt ?? latestPossibleExpiryAt);
        if (isLabUnknown || haveAllFaultsExpired) throw error;
        deps = undefined;
        await sleep(pollIntervalInWindowMs, signal);
      }
    }
  } finally {
    releaseLock();
  }
}

/**
 * Lists the times (epoch milliseconds) at which the lab's timed faults will expire.
 * @throws LabError 'engine/unreachable' if none is found, but an unreachable node may have one
 */
async function listExpiries({ labs }: GuardDeps, lab: string): Promise<readonly number[]> {
  const found = await labs.requireResources(lab);
  const expiries = listLinkFaultsOfResources(found).flatMap(({ until }) =>
    until !== undefined && until > Date.now() ? until : [],
  );
  const unreachableNode = found.nodes.find(({ state }) => state === 'unreachable');
  if (expiries.length === 0 && unreachableNode !== undefined)
    throw new LabError('engine/unreachable', `The engine does not report the faults of ${unreachableNode.node}.`);
  return expiries;
}

/** Whether the guard would refuse to remove the timed faults now. Nothing is changed. */
async function wouldExpiryLoseData(guard: typeof guardLinks, deps: GuardDeps, lab: string): Promise<boolean> {
  try {
    const howToForce = ''; // The refusal is never shown, so it needs no advice.
    await guard(deps, lab, removeTimedFaults, howToForce);
    return false;
  } catch (error) {
    if (toWireError(error).reason === 'loses-data') return true;
    throw error;
  }
}
