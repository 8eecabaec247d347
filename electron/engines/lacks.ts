import { LabError } from '../../shared/errors.ts';
import type { EngineHealth } from '../../shared/model/engine.ts';
import type { Ability, Lack } from './specs.ts';
import type { EngineTraits } from './traits.ts';

type Asked = { readonly traits: Pick<EngineTraits, 'lacks'> };

/** Why an engine cannot do one of these things, as far as was known at its last health check. */
export const lackOf = ({ traits }: Asked, wanted: readonly Ability[]): Lack | undefined =>
  traits.lacks?.find(({ abilities }) => abilities.some((ability) => wanted.includes(ability)));

/** @throws LabError 'engine/refused' with the reason and the fix, if the engine lacks one of these abilities */
export function refuseLacking(engine: Asked, wanted: readonly Ability[]): void {
  const lack = lackOf(engine, wanted);
  if (lack !== undefined) throw refusalOf(lack);
}

/** The error for a call that needs what an engine lacks. */
export const refusalOf = ({ message, why, fix }: Lack): LabError =>
  new LabError('engine/refused', `${message} ${why}`, fix === '' ? {} : { fix: `\`${fix}\`` });

/** The notes of an engine's health. Each comes from a lack, so none can leave out what it prevents. */
export const notesOf = (lacks: readonly Lack[]): Pick<EngineHealth, 'notes'> =>
  lacks.length === 0 ? {} : { notes: lacks.map(({ message, why, fix }) => ({ message, why, fix })) };
