import { LabError } from '../../shared/errors.ts';
import type { EngineHealth, EngineNote } from '../../shared/model/engine.ts';
import { isConfinedByAppArmor } from './docker/needs.ts';
import type { Engine } from './engine.ts';
import type { EngineAbility, NodeSpec, UnsupportedFeature } from './specs.ts';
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

/** Lists what an engine must support to run a node. */
export const listNodeAbilities = ({ needs }: Pick<NodeSpec, 'needs'>): readonly EngineAbility[] => [
  'nodes',
  'signals',
  ...(isConfinedByAppArmor(needs) ? (['confined-signals'] as const) : []),
  ...needs,
];

/**
 * Like {@link assertEngineSupports}, for abilities that the preflight check tries. A failure that it has stored is
 * tried again first, since the user may have applied the fix.
 * @throws LabError 'engine/refused' with the reason and the fix
 */
export async function requireEngineAbilities(
  engine: EngineWithTraits & Pick<Engine, 'preflight'>,
  required: readonly EngineAbility[],
): Promise<void> {
  if (findUnsupportedFeature(engine, required)?.isFromPreflight) await engine.preflight?.repeat();
  assertEngineSupports(engine, required);
}

/**
 * Asserts that an engine supports all the required abilities.
 * @throws LabError 'engine/refused' with the reason and the fix
 */
export function assertEngineSupports(engine: EngineWithTraits, required: readonly EngineAbility[]): void {
  const unsupported = findUnsupportedFeature(engine, required);
  if (unsupported !== undefined) throw createUnsupportedError(unsupported);
}

/** Creates the error for a call that needs an unsupported feature. */
export function createUnsupportedError(feature: Omit<UnsupportedFeature, 'missingAbilities'>): LabError {
  const { message, why, advice = '', fix: command, detail } = feature;
  const fix = joinTexts(advice, command === '' ? '' : `\`${command}\``);
  return new LabError('engine/refused', joinTexts(message, why), { ...(fix && { fix }), ...(detail && { detail }) });
}

const joinTexts = (...texts: readonly string[]) => texts.filter((text) => text !== '').join(' ');

/**
 * Converts unsupported features into the notes of an engine's health. This is the only source of notes, so the notes
 * always agree with the engine's traits.
 */
export const buildHealthNotes = (features: readonly UnsupportedFeature[]): Pick<EngineHealth, 'notes'> =>
  features.length === 0 ? {} : { notes: features.map(toNote) };

/** Without one of these, all or most recipes cannot be deployed. */
const basicAbilities: readonly EngineAbility[] = ['networks', 'nodes', 'signals', 'confined-signals'];

function toNote({ missingAbilities, advice = '', ...fields }: UnsupportedFeature): EngineNote {
  const note = { ...fields, why: joinTexts(fields.why, advice) };
  return missingAbilities.some((ability) => basicAbilities.includes(ability)) ? { ...note, blocksLabs: true } : note;
}
