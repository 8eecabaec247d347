import type { LabRequest } from '../../shared/model/request.ts';
import type { RecipeCard } from '../../shared/model/recipe-card.ts';
import type { LabDocuments } from '../../shared/rpc/calls/lab-calls.ts';

/**
 * Builds the request for a new lab like an existing one: the same request without its name, and with the lab's files as
 * text settings. Leaves out settings that the recipe does not have any more, and the actions that ran after the deploy,
 * which were meant for the existing lab only.
 */
export function buildRedeployRequest(
  recipe: Pick<RecipeCard, 'parameters'>,
  { request, documents }: LabDocuments,
): Partial<LabRequest> {
  const fileSettings = documents.flatMap(({ setting, text }) =>
    setting === undefined ? [] : [[setting, text] as const],
  );
  const parameterKeys = new Set(recipe.parameters.map(({ key }) => key));
  const settings = Object.entries({ ...request.settings, ...Object.fromEntries(fileSettings) }).filter(([key]) =>
    parameterKeys.has(key),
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
