import { LabError } from '../../shared/errors.ts';
import type { Ability, Lack } from './specs.ts';
import type { EngineTraits } from './traits.ts';

type Asked = { readonly traits: Pick<EngineTraits, 'lacks'> };

/** Why an engine cannot do one of these things, as far as was known at its last health check. */
export const lackOf = ({ traits }: Asked, wanted: readonly Ability[]): Lack | undefined =>
  traits.lacks?.find(({ abilities }) => abilities.some((ability) => wanted.includes(ability)));

/** @throws LabError 'engine/refused' with the reason and the fix, if the engine lacks one of these abilities */
export function refuseLacking(engine: Asked, wanted: readonly Ability[]): void {
  const lack = lackOf(engine, wanted);
  if (lack === undefined) return;
  const { message, why, fix } = lack;
  throw new LabError('engine/refused', `${message} ${why}`, fix === '' ? {} : { fix: `\`${fix}\`` });
}
