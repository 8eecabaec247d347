import type { EnginePreflight } from '../../../electron/engines/preflight.ts';
import type { EngineAbility } from '../../../electron/engines/specs.ts';
import type { PreflightResult } from '../../../shared/model/engine.ts';
import type { FakeEngine } from './fake-engine.ts';

/** Gives a fake engine a preflight check that is due. Each run finds the `missingAbilities`, and records its image. */
export function addFakePreflight(engine: FakeEngine) {
  const state = { images: [] as string[], missingAbilities: [] as EngineAbility[] };
  let result: PreflightResult | null = null;
  const preflight: EnginePreflight = {
    getResult: () => result,
    run: async (image) => {
      state.images.push(image);
      const { missingAbilities } = state;
      const failure = { missingAbilities, message: 'It cannot.', why: '', fix: 'fix it', isFromPreflight: true };
      Object.assign(engine.traits, { unsupportedFeatures: missingAbilities.length === 0 ? [] : [failure] });
      const abilities = image.includes('net') ? (['start', 'drop'] as const) : (['start'] as const);
      result = { checks: abilities.map((ability) => ({ ability, works: true })) };
      return result;
    },
    repeat: async () => void (await preflight.run(state.images.at(-1) ?? '')),
    onResult: () => {},
  };
  Object.assign(engine, { preflight });
  return state;
}
