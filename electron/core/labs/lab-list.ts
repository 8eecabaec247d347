import type { LabSummary } from '../../../shared/model/lab.ts';
import type { NodeExitTracker } from './node-exit-tracker.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { toLabIdField } from '../../engines/lab-id.ts';
import { readLabOwner } from '../../engines/owner.ts';
import {
  getAuxiliaryFields,
  getLabCreationTime,
  isNodeDisconnected,
  readRequestOrGuess,
  deriveLabState,
  getEngineTarget,
} from './lab-view.ts';
import { listOutOfMemoryWarnings } from './status/collect/engine-warnings.ts';
import type { LabWatch } from './lab-watch.ts';
import { findLabRecipe, type Catalogue } from '../recipes/catalogue.ts';
import { findEngineInterruption } from './engine-interruptions.ts';
import { toZoneField } from '../../../shared/model/zone-layout.ts';
import { getLabelledZone } from '../../engines/labels.ts';
import { shouldFormCluster } from '../recipes/by-hand.ts';

/**
 * Builds a lab's entry for lists, from the engine's listing and the lab's last observation. Without an observation, the
 * entry has no databases, and only the warnings about lack of memory and about the engine.
 */
export function buildLabSummary(
  name: string,
  listing: FoundResources,
  watch: Pick<LabWatch, 'runId' | 'lastSeen'> | null,
  recipes: Catalogue,
  exitTracker: NodeExitTracker,
): LabSummary {
  const request = readRequestOrGuess(name, listing);
  const recipe = findLabRecipe(recipes, request, listing);
  const engineTarget = getEngineTarget(listing);
  const runId = watch?.runId ?? null;
  const lastObservation = watch?.lastSeen ?? null;
  const stateWithoutObservation = deriveLabState(
    listing.nodes,
    /* observations */ null,
    runId,
    shouldFormCluster(request),
  );
  const engineWarning = runId === null ? findEngineInterruption(listing) : null;
  return {
    name,
    ...toLabIdField(listing),
    recipe: request.recipe,
    recipeTitle: recipe?.info.title ?? request.recipe,
    createdAt: getLabCreationTime(listing),
    nodes: listing.nodes.map((node) => ({
      name: node.node,
      state: node.state,
      cut: isNodeDisconnected(node),
      ...getAuxiliaryFields(node, recipe?.info.entryRole),
      // `outside` marks a node that is not a member of the cluster.
      ...(lastObservation?.nonMemberNodes.includes(node.node) === true ? { outside: true as const } : {}),
      ...(node.host === undefined ? {} : { host: node.host }),
      ...toZoneField(lastObservation?.zonesByNodeId.get(node.id) ?? getLabelledZone(node.labels)),
    })),
    databases: lastObservation?.databases ?? [],
    ...(lastObservation?.workloads && { workloads: lastObservation.workloads }),
    state: stateWithoutObservation === 'unknown' ? (lastObservation?.state ?? 'unknown') : stateWithoutObservation,
    runId,
    ...readLabOwner(listing),
    warnings: lastObservation?.warnings ?? [
      ...listOutOfMemoryWarnings(listing.nodes, exitTracker),
      ...(engineWarning === null ? [] : [engineWarning]),
    ],
    ...(lastObservation?.snapshotPause === undefined ? {} : { saving: lastObservation.snapshotPause }),
    ...(engineTarget === undefined ? {} : { place: engineTarget.name }),
  };
}
