import type { EngineHealth } from '../../../shared/model/engine.ts';
import { LabError } from '../../../shared/errors.ts';
import type { Engines, LabListing } from '../../engines/engine.ts';

/**
 * Lists the names of all labs in the engine.
 * @throws LabError 'engine/unreachable' | 'engine/denied', with the fix, if the listing is incomplete
 */
export async function listLabNames(engine: LabListing): Promise<readonly string[]> {
  let found = await engine.list();
  if (found.missing.length > 0) {
    const health = await engine.health();
    // The first listing may have come while engine discovery was still in progress. The health check waits for it, so
    // list again.
    if (health.state === 'ready') found = await engine.list();
    if (found.missing.length > 0) throwIncompleteListing(health, found.missing);
  }
  return [...new Set([...found.nodes, ...found.networks].map((one) => one.lab))];
}

/**
 * Lists the names that a new lab cannot use: those of existing labs, and those of destroyed labs that still have
 * snapshots.
 * @param requested the name that the user chose
 * @throws LabError 'input/taken' if `requested` belongs to a destroyed lab with snapshots | 'engine/*'
 */
export async function listTakenLabNames(
  engine: LabListing & Pick<Engines, 'snapshots'>,
  requested: string | undefined,
): Promise<readonly string[]> {
  const names = await listLabNames(engine);
  const destroyed = (await engine.snapshots.list()).map(({ lab }) => lab).filter((lab) => !names.includes(lab));
  if (requested !== undefined && destroyed.includes(requested))
    throw new LabError('input/taken', `There are still snapshots of an earlier lab named ${requested}.`, {
      field: 'name',
      fix: `Choose another name, or restore or remove them: \`quorate snapshot list ${requested}\``,
    });
  return [...names, ...new Set(destroyed)];
}

/** Throws the error for an incomplete listing. `missing` describes what could not be listed. */
function throwIncompleteListing({ state, message, fix }: EngineHealth, missing: readonly string[]): never {
  const why = state === 'ready' ? 'The engine is running, but could not list its labs.' : message;
  throw new LabError(state === 'denied' ? 'engine/denied' : 'engine/unreachable', why, {
    detail: missing.join('\n'),
    ...(fix === '' ? {} : { fix }),
  });
}
