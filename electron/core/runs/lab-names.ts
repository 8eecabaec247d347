import type { EngineHealth } from '../../../shared/model/engine.ts';
import { LabError } from '../../../shared/errors.ts';
import type { Engines, LabListing } from '../../engines/engine.ts';
import { findSetAsideSnapshot } from './snapshots/record.ts';

/**
 * Lists the names of all labs in the engine.
 * @throws LabError 'engine/unreachable' | 'engine/denied', with the fix, if the listing is incomplete
 */
export async function listLabNames(engine: LabListing): Promise<readonly string[]> {
  let listing = await engine.list();
  const isIncomplete = () => listing.listingErrors.length > 0;
  if (isIncomplete()) {
    const health = await engine.health();
    // The first listing may have come while engine discovery was still in progress. The health check has waited for the
    // discovery, so list again.
    if (health.state === 'ready') listing = await engine.list();
    if (isIncomplete()) throwIncompleteListing(health, listing.listingErrors);
  }
  return [...new Set([...listing.nodes, ...listing.networks].map((resource) => resource.lab))];
}

/**
 * Lists the names that a new lab cannot use: those of existing labs, and those of destroyed labs that still have
 * snapshots.
 * @param isReplacement frees `requestedName` if its lab is set aside
 * @throws LabError 'input/taken' if `requestedName` belongs to a destroyed lab with snapshots | 'engine/*'
 */
export async function listTakenLabNames(
  engine: LabListing & Pick<Engines, 'snapshots'>,
  requestedName: string | undefined,
  isReplacement = false,
): Promise<readonly string[]> {
  const existingNames = await listLabNames(engine);
  const snapshots = await engine.snapshots.list();
  const isSetAside = findSetAsideSnapshot(snapshots.filter(({ lab }) => lab === requestedName)) !== undefined;
  const destroyedNames = snapshots
    .map(({ lab }) => lab)
    .filter((lab) => !existingNames.includes(lab) && !(isReplacement && isSetAside && lab === requestedName));
  if (requestedName !== undefined && destroyedNames.includes(requestedName))
    throw new LabError('input/taken', `There are still snapshots of an earlier lab named ${requestedName}.`, {
      field: 'name',
      fix: isSetAside
        ? `It was being replaced. \`quorate finish ${requestedName}\` brings it back. Or choose another name`
        : `Choose another name, or restore or remove them: \`quorate snapshot list ${requestedName}\``,
    });
  return [...existingNames, ...new Set(destroyedNames)];
}

/** The error of a deploy whose name another process has taken since the names were listed. */
export class NameTakenError extends LabError {
  constructor(readonly lab: string) {
    super('input/taken', `A lab named ${lab} already exists, or another Quorate process is deploying it.`, {
      field: 'name',
      fix: 'Use another name',
    });
  }
}

/**
 * Calls `startDeploy` with the names that a new lab cannot use. Unless a name was requested, it is called again each
 * time that another process has been faster to take the name that it chose.
 * @throws LabError of {@link listTakenLabNames} or `startDeploy`
 */
export async function withFreeLabName<T>(
  engine: Parameters<typeof listTakenLabNames>[0],
  requestedName: string | undefined,
  startDeploy: (takenNames: readonly string[]) => Promise<T>,
): Promise<T> {
  const takenNames = [...(await listTakenLabNames(engine, requestedName))];
  for (;;) {
    try {
      return await startDeploy(takenNames);
    } catch (error) {
      if (requestedName !== undefined || !(error instanceof NameTakenError)) throw error;
      takenNames.push(error.lab);
    }
  }
}

/** Throws the error for an incomplete listing. @param unlistedParts describes what could not be listed */
function throwIncompleteListing({ state, message, fix }: EngineHealth, unlistedParts: readonly string[]): never {
  const reason = state === 'ready' ? 'The engine is running, but could not list its labs.' : message;
  throw new LabError(state === 'denied' ? 'engine/denied' : 'engine/unreachable', reason, {
    detail: unlistedParts.join('\n'),
    ...(fix === '' ? {} : { fix }),
  });
}
