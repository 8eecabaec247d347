import { expect, it } from 'vitest';
import { createRecipeStore } from '../../electron/backend/all-recipes.ts';
import { listCommandTree } from '../../electron/cli/program/program.ts';
import { nodesByRecipe, scenariosByVerb } from '../endurance/interrupted-verbs.ts';
import { createNoopProgram } from '../fakes/cli/command-line.ts';

it('has a scenario or a reason for every verb, and for every action of the tested recipes', () => {
  const verbs = listCommandTree(createNoopProgram())
    // A command without arguments of its own only groups its subcommands.
    .filter(({ command }) => command.commands.length === 0 || command.registeredArguments.length > 0)
    .map(({ commandPath }) => commandPath);
  const recipes = createRecipeStore();
  const actions = Object.keys(nodesByRecipe).flatMap((recipe) =>
    (recipes.get(recipe)?.actions ?? []).map(({ info }) => `do ${info.id}`),
  );
  expect(Object.keys(scenariosByVerb).toSorted()).toEqual([...new Set([...verbs, ...actions])].toSorted());
});
