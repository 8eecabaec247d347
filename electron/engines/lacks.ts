import { LabError } from '../../shared/errors.ts';
import type { EngineHealth } from '../../shared/model/engine.ts';
import type { Ability, Lack } from './specs.ts';
import type { EngineTraits } from './traits.ts';

type EngineWithTraits = { readonly traits: Pick<EngineTraits, 'lacks'> };

/**
 * Finds the reason why an engine does not support one of the required abilities, as of its last health check. Returns
 * undefined if it supports them all.
 */
export const lackOf = ({ traits }: EngineWithTraits, required: readonly Ability[]): Lack | undefined =>
  traits.lacks?.find(({ abilities }) => abilities.some((ability) => required.includes(ability)));

/**
 * Asserts that an engine supports all the required abilities.
 * @throws LabError 'engine/refused' with the reason and the fix
 */
export function refuseLacking(engine: EngineWithTraits, required: readonly Ability[]): void {
  const unsupported = lackOf(engine, required);
  if (unsupported !== undefined) throw refusalOf(unsupported);
}

/** Creates the error for a call that needs an unsupported feature. */
export const refusalOf = ({ message, why, fix }: Lack): LabError =>
  new LabError('engine/refused', `${message} ${why}`, fix === '' ? {} : { fix: `\`${fix}\`` });

/**
 * Converts unsupported features into the notes of an engine's health. Notes come only from here, so the limitation that
 * a note describes is always declared too.
 */
export const notesOf = (lacks: readonly Lack[]): Pick<EngineHealth, 'notes'> =>
  lacks.length === 0 ? {} : { notes: lacks.map(({ message, why, fix }) => ({ message, why, fix })) };
