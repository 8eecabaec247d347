import { expect, it } from 'vitest';
import type { Parameter, Setting } from '../../shared/model/request.ts';
import { quorateRecipes as recipes } from '../fakes/quorate-recipes.ts';
import { readAllReleaseRecordings } from './recordings.ts';

interface ReleasedSetting {
  readonly key: string;
  readonly type: string;
  readonly default: Setting;
  readonly min?: number;
  readonly max?: number;
  readonly choices?: string[];
}

interface ReleasedRecipe {
  readonly kind: string;
  readonly parameters: readonly ReleasedSetting[];
  readonly flows: readonly { readonly id: string; readonly on: string; readonly parameters: ReleasedSetting[] }[];
}

/** A setting can accept more than it did, but not less. */
function expectSettings(released: readonly ReleasedSetting[], now: readonly Parameter[], of: string): void {
  for (const { key, type, default: usual, min, max, choices = [] } of released) {
    const found = now.find((one) => one.key === key) ?? expect.fail(`${of} has no setting ${key}.`);
    const name = `${key} of ${of}`;
    expect.soft(found, name).toMatchObject({ type, default: usual });
    if ('min' in found) expect.soft(found.min, name).toBeLessThanOrEqual(min ?? NaN);
    if ('max' in found) expect.soft(found.max, name).toBeGreaterThanOrEqual(max ?? NaN);
    if ('choices' in found)
      expect
        .soft(
          found.choices.map(({ value }) => value),
          name,
        )
        .toEqual(expect.arrayContaining(choices));
  }
}

it.each(readAllReleaseRecordings<ReleasedRecipe>('recipes'))(
  'has the settings and actions of $kind in $release',
  (released) => {
    const { info } = recipes.get(released.kind) ?? expect.fail('There is no such recipe.');
    expectSettings(released.parameters, info.parameters, 'the recipe');
    for (const { id, on, parameters } of released.flows) {
      const action = info.actions.find((one) => one.id === id) ?? expect.fail(`There is no action ${id}.`);
      expect(action.on, id).toBe(on);
      expectSettings(parameters, action.parameters, id);
    }
  },
);
