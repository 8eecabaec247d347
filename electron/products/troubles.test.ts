import { expect, test } from 'vitest';
import { genericWarnings } from '../../shared/model/warning-codes.ts';
import { quorateRecipes } from '../../test/fakes/quorate-recipes.ts';
import { troublesIn } from '../../test/reference/troubles-blocks.ts';
import { outlineScript } from '../core/recipe-folders/format/bash-outline.ts';

test.each(quorateRecipes.values().map((recipe) => [recipe.info.kind, recipe] as const))(
  '%s has at least ten troubles, which only name what exists',
  (_kind, recipe) => {
    const { info } = recipe;
    const troubles = troublesIn(recipe);
    expect(new Set(troubles.map(({ name }) => name)).size).toBe(troubles.length);
    expect(troubles.length).toBeGreaterThanOrEqual(10);
    const codes = troubles.flatMap(({ says }) => says?.code ?? []);
    expect(codes.filter((code) => !(code in { ...genericWarnings, ...info.warnings }))).toEqual([]);
    const keys = troubles.flatMap(({ settings }) => Object.keys({ ...recipe.troubles?.settings, ...settings }));
    expect(keys.filter((key) => info.parameters.every((one) => one.key !== key))).toEqual([]);
    const scripts = troubles
      .flatMap(({ stage, mend = [] }) => [...stage, ...mend])
      .flatMap((move) => ('run' in move ? move.run : []));
    expect(scripts.filter((script) => outlineScript(script).errors.length > 0)).toEqual([]);
  },
);
