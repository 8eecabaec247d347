import type { Recipe } from '../../../electron/core/recipes/recipe.ts';
import type { Step } from '../../../electron/core/steps/step.ts';
import type { RecipeNeed } from '../../../shared/model/recipe-need.ts';
import { toyRecipe } from './toy-recipe.ts';

/** What the user must allow in the recipes of {@link createNeedyRecipes}, for the toy recipe. */
export const toyNeed: RecipeNeed = { recipe: 'toy', need: 'containers' };

const withNeeds = (steps: readonly Step[]): readonly Step[] =>
  steps.map((step) =>
    step.kind === 'nodes'
      ? { ...step, nodes: step.nodes.map((node) => ({ ...node, needs: ['containers', 'net-settings'] })) }
      : step,
  );

const observeNothing: Recipe['observe'] = () => ({
  updateNodes: () => undefined,
  current: () => ({ databases: [], services: new Map(), answers: new Map(), warnings: [] }),
  isSettled: () => true,
  close: () => undefined,
});

/** Returns a catalogue with a copy of one built-in recipe, whose nodes get a need that the user must allow. */
export function createNeedyRecipes(recipe: Recipe = toyRecipe): ReadonlyMap<string, Recipe> {
  const needyRecipe: Recipe = {
    ...recipe,
    needToAllow: 'containers',
    info: { ...recipe.info, privileges: [{ text: 'SYS_ADMIN: run instances', overHost: true, need: 'containers' }] },
    planDeploy: (lab) => withNeeds(recipe.planDeploy(lab)),
    planAddMember: (lab) => withNeeds(recipe.planAddMember(lab)),
    // A whole backend observes its labs and reads the folders of their images, which the toy recipe does not allow for.
    ...(recipe === toyRecipe && { observe: observeNothing, upgrade: { image: toyRecipe.image } }),
  };
  return new Map([[recipe.info.kind, needyRecipe]]);
}
