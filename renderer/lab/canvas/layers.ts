import { hasVotes } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { RecipeInfo } from '../../../shared/model/recipe.ts';
import { labWords } from '../words.ts';
import { hasLogicalNetwork } from './logical/logical.ts';
import { listBusNetworks } from './wires.ts';

/**
 * A layer of the Cluster view that users can show and hide. `logical` is the one below the nodes: OVN's logical
 * network, or else the product's objects.
 */
export type CanvasLayer = 'replication' | 'management' | 'tunnels' | 'logical';

type Recipe = Pick<RecipeInfo, 'objects'> | undefined;

const words = labWords.layers;

/**
 * Whether the layer below the nodes shows the objects of the product. The contents of a replicated database are only in
 * the side panel.
 */
export const shouldDrawEntities = (view: LabView, recipe: Recipe): boolean =>
  recipe?.objects !== false && !hasLogicalNetwork(view) && view.entities?.replicated !== true;

/** Lists the layers of a lab with their titles. Before the first view arrives, returns the most common ones. */
export function listCanvasLayers(view: LabView | null, recipe?: Recipe): readonly (readonly [CanvasLayer, string])[] {
  const networks = view?.networks ?? [];
  const drawnNetworks = listBusNetworks(networks);
  // The networks are drawn as horizontal lines, except for the underlay. A lab with an underlay has tunnels.
  const hasTunnels = view === null || view.tunnels.length > 0 || networks.length > drawnNetworks.length;
  const hasStandbys = view?.databases.some((database) => !hasVotes(database)) === true;
  return [
    ...(hasStandbys ? ([['replication', labWords.replication.layer]] as const) : []),
    ['management', drawnNetworks.length > 1 ? words.networks : (drawnNetworks[0]?.title ?? words.management)],
    ...(hasTunnels ? ([['tunnels', words.tunnels]] as const) : []),
    ...(view === null || hasLogicalNetwork(view) ? ([['logical', words.logical]] as const) : []),
    ...(view !== null && shouldDrawEntities(view, recipe) ? ([['logical', labWords.entities.layer]] as const) : []),
  ];
}

/**
 * Returns which layers are shown until the user chooses. A lab that only replicates is drawn as a tree, which has no
 * room for the management network.
 */
export function getDefaultLayers(view: LabView | null): Readonly<Record<CanvasLayer, boolean>> {
  return { replication: true, management: view?.entities?.replicated !== true, tunnels: true, logical: true };
}
