import type { LabSummary } from '../../../shared/model/lab.ts';
import type { Endings } from './endings.ts';
import type { Found } from '../../engines/found.ts';
import { ownerOf } from '../../engines/owner.ts';
import { auxiliaryOf, createdAt, isCut, labelledRequest, labState, nodeWarnings, targetOf } from './lab-view.ts';
import type { LabWatch } from './lab-watch.ts';
import { knownRecipeOf, type Catalogue } from '../recipes/catalogue.ts';

/** Builds a lab's entry for lists, from its labels and its last observation. */
export function labSummary(
  name: string,
  found: Found,
  watch: Pick<LabWatch, 'runId' | 'lastSeen'> | null,
  recipes: Catalogue,
  endings: Endings,
): LabSummary {
  const request = labelledRequest(name, found);
  const recipe = knownRecipeOf(recipes, request, found);
  const engineTarget = targetOf(found);
  const runId = watch?.runId ?? null;
  const lastSeen = watch?.lastSeen ?? null;
  const fromLabels = labState(found.nodes, null, runId, recipe?.formsCluster?.(request) ?? true);
  return {
    name,
    recipe: request.recipe,
    recipeTitle: recipe?.info.title ?? request.recipe,
    createdAt: createdAt(found),
    nodes: found.nodes.map((node) => ({
      name: node.node,
      state: node.state,
      cut: isCut(node),
      ...auxiliaryOf(node, recipe?.info.entryRole),
      ...(lastSeen?.outside.includes(node.node) === true ? { outside: true as const } : {}),
      ...(node.host === undefined ? {} : { host: node.host }),
    })),
    databases: lastSeen?.databases ?? [],
    state: fromLabels === 'unknown' ? (lastSeen?.state ?? 'unknown') : fromLabels,
    runId,
    ...ownerOf(found),
    warnings: lastSeen?.warnings ?? nodeWarnings(found.nodes, endings),
    ...(lastSeen?.saving === undefined ? {} : { saving: lastSeen.saving }),
    ...(engineTarget === undefined ? {} : { place: engineTarget.name }),
  };
}
