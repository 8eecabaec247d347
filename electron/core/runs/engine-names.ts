import type { EngineHealth } from '../../../shared/model/engine.ts';
import { LabError } from '../../../shared/errors.ts';
import type { Engines, LabListing } from '../../engines/engine.ts';

/** Names of all labs in the engine. @throws LabError 'engine/unreachable' | 'engine/denied' with the fix */
export async function engineNames(engine: LabListing): Promise<readonly string[]> {
  let found = await engine.list();
  if (found.missing.length > 0) {
    const health = await engine.health();
    // The search for an engine was still running, and has ended now.
    if (health.state === 'ready') found = await engine.list();
    if (found.missing.length > 0) throwMissing(health, found.missing);
  }
  return [...new Set([...found.nodes, ...found.networks].map((one) => one.lab))];
}

/**
 * Names that a new lab cannot have. They include those of destroyed labs with snapshots.
 * @param requested the name that the user chose
 * @throws LabError 'input/taken' if it is that of a destroyed lab with snapshots | 'engine/*'
 */
export async function takenNames(
  engine: LabListing & Pick<Engines, 'snapshots'>,
  requested: string | undefined,
): Promise<readonly string[]> {
  const names = await engineNames(engine);
  const destroyed = (await engine.snapshots.list()).map(({ lab }) => lab).filter((lab) => !names.includes(lab));
  if (requested !== undefined && destroyed.includes(requested))
    throw new LabError('input/taken', `There are still snapshots of an earlier lab named ${requested}.`, {
      field: 'name',
      fix: `Choose another name, or restore or remove them: \`quorate snapshot list ${requested}\``,
    });
  return [...names, ...new Set(destroyed)];
}

function throwMissing({ state, message, fix }: EngineHealth, missing: readonly string[]): never {
  const why = state === 'ready' ? 'The engine is running, but could not list its labs.' : message;
  throw new LabError(state === 'denied' ? 'engine/denied' : 'engine/unreachable', why, {
    detail: missing.join('\n'),
    ...(fix === '' ? {} : { fix }),
  });
}
