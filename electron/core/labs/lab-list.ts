import type { LabSummary } from '../../../shared/model/lab.ts';
import type { NodeExitTracker } from './node-exit-tracker.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { readLabOwner } from '../../engines/owner.ts';
import {
  getAuxiliaryFields,
  getLabCreationTime,
  isNodeDisconnected,
  readRequestOrGuess,
  deriveLabState,
  outOfMemoryWarnings,
  getEngineTarget,
} from './lab-view.ts';
import type { LabWatch } from './lab-watch.ts';
import { findLabRecipe, type Catalogue } from '../recipes/catalogue.ts';

/**
 * Builds a lab's entry for lists, from the engine's listing (`found`) and the lab's last observation (`lastSeen`).
 * Without an observation, the entry has no databases, and only the warnings about lack of memory.
 */
export function buildLabSummary(
  name: string,
  found: FoundResources,
  watch: Pick<LabWatch, 'runId' | 'lastSeen'> | null,
  recipes: Catalogue,
  exitTracker: NodeExitTracker,
): LabSummary {
  const request = readRequestOrGuess(name, found);
  const recipe = findLabRecipe(recipes, request, found);
  const engineTarget = getEngineTarget(found);
  const runId = watch?.runId ?? null;
  const lastSeen = watch?.lastSeen ?? null;
  const stateWithoutObservation = deriveLabState(
    found.nodes,
    /* observations */ null,
    runId,
    recipe?.formsCluster?.(request) ?? true,
  );
  return {
    name,
    recipe: request.recipe,
    recipeTitle: recipe?.info.title ?? request.recipe,
    createdAt: getLabCreationTime(found),
    nodes: found.nodes.map((node) => ({
      name: node.node,
      state: node.state,
      cut: isNodeDisconnected(node),
      ...getAuxiliaryFields(node, recipe?.info.entryRole),
      ...(lastSeen?.outside.includes(node.node) === true ? { outside: true as const } : {}),
      ...(node.host === undefined ? {} : { host: node.host }),
    })),
    databases: lastSeen?.databases ?? [],
    state: stateWithoutObservation === 'unknown' ? (lastSeen?.state ?? 'unknown') : stateWithoutObservation,
    runId,
    ...readLabOwner(found),
    warnings: lastSeen?.warnings ?? outOfMemoryWarnings(found.nodes, exitTracker),
    ...(lastSeen?.saving === undefined ? {} : { saving: lastSeen.saving }),
    ...(engineTarget === undefined ? {} : { place: engineTarget.name }),
  };
}
