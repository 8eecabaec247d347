import type { LabRequest } from '../../shared/model/request.ts';
import type { RecipeCard } from '../../shared/model/recipe-card.ts';
import type { LabDocuments } from '../../shared/rpc/calls/lab-calls.ts';

/**
 * Fills in the form for another lab like this one: the same request without its name, with the files of this lab as
 * texts. Leaves out settings that the recipe no longer has, and the actions that ran after the deploy, which were meant
 * for this lab only.
 */
export function requestLike(
  recipe: Pick<RecipeCard, 'parameters'>,
  { request, documents }: LabDocuments,
): Partial<LabRequest> {
  const texts = documents.flatMap(({ setting, text }) => (setting === undefined ? [] : [[setting, text] as const]));
  const known = new Set(recipe.parameters.map(({ key }) => key));
  const settings = Object.entries({ ...request.settings, ...Object.fromEntries(texts) }).filter(([key]) =>
    known.has(key),
  );
  const { nodes, memoryMiB, on, vm } = request;
  return {
    nodes,
    memoryMiB,
    settings: Object.fromEntries(settings),
    ...(on === undefined ? {} : { on }),
    ...(vm ? { vm } : {}),
  };
}
