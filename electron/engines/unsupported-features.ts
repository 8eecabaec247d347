import { LabError } from '../../shared/errors.ts';
import type { EngineHealth } from '../../shared/model/engine.ts';
import type { EngineAbility, UnsupportedFeature } from './specs.ts';
import type { EngineTraits } from './traits.ts';

type EngineWithTraits = { readonly traits: Pick<EngineTraits, 'unsupportedFeatures'> };

/**
 * Returns the first feature that the engine lacks and that affects one of the required abilities. Returns undefined if
 * there is none, as of the engine's last health check.
 */
export const findUnsupportedFeature = (
  { traits }: EngineWithTraits,
  required: readonly EngineAbility[],
): UnsupportedFeature | undefined =>
  traits.unsupportedFeatures?.find(({ missingAbilities }) =>
    missingAbilities.some((ability) => required.includes(ability)),
  );

/**
 * Asserts that an engine supports all the required abilities.
 * @throws LabError 'engine/refused' with the reason and the fix
 */
export function assertEngineSupports(engine: EngineWithTraits, required: readonly EngineAbility[]): void {
  const unsupported = findUnsupportedFeature(engine, required);
  if (unsupported !== undefined) throw createUnsupportedError(unsupported);
}

/** Creates the error for a call that needs an unsupported feature. */
export const createUnsupportedError = ({ message, why, fix: fixCommand }: UnsupportedFeature): LabError =>
  new LabError('engine/refused', `${message} ${why}`, fixCommand === '' ? {} : { fix: `\`${fixCommand}\`` });

/**
 * Converts unsupported features into the notes of an engine's health. This is the only source of notes, so the notes
 * always agree with the engine's traits.
 */
export const buildHealthNotes = (features: readonly UnsupportedFeature[]): Pick<EngineHealth, 'notes'> =>
  features.length === 0 ? {} : { notes: features.map(({ message, why, fix }) => ({ message, why, fix })) };
