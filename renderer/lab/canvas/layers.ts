import type { LabView } from '../../../shared/model/lab.ts';
import type { RecipeInfo } from '../../../shared/model/recipe.ts';
import { labWords } from '../words.ts';
import { hasLogicalNetwork } from './logical/logical.ts';
import { listBusNetworks } from './wires.ts';

/**
 * A layer of the Cluster view that users can show and hide. `logical` is drawn below the nodes. It shows OVN's logical
 * network, or else the product's *entities*: the objects that it stores, such as LXD's instances.
 */
export type CanvasLayer = 'replication' | 'management' | 'tunnels' | 'logical';

type Recipe = Pick<RecipeInfo, 'objects'> | undefined;

const words = labWords.layers;

const isReplicatedDatabase = (view: LabView | null): boolean => view?.entities?.replicated === true;

/**
 * Whether the `logical` layer shows the product's entities. The contents of a replicated database are only in the side
 * panel.
 */
export const shouldDrawEntities = (view: LabView, recipe: Recipe): boolean =>
  recipe?.objects !== false && !hasLogicalNetwork(view) && !isReplicatedDatabase(view);

/** Lists the layers of a lab with their titles. Before the first view arrives, returns the most common ones. */
export function listCanvasLayers(view: LabView | null, recipe?: Recipe): readonly (readonly [CanvasLayer, string])[] {
  const networks = view?.networks ?? [];
  const busNetworks = listBusNetworks(networks);
  // Every network is drawn as a bus, except for the underlay, which carries the tunnels.
  const hasUnderlay = networks.length > busNetworks.length;
  const hasTunnels = view === null || view.tunnels.length > 0 || hasUnderlay;
  const networkLayerTitle = busNetworks.length > 1 ? words.networks : (busNetworks[0]?.title ?? words.management);
  const hasDatabases = view !== null && view.databases.length > 0;
  return [
    ...(hasDatabases ? ([['replication', labWords.replication.title]] as const) : []),
    ['management', networkLayerTitle],
    ...(hasTunnels ? ([['tunnels', words.tunnels]] as const) : []),
    ...(view === null || hasLogicalNetwork(view) ? ([['logical', words.logical]] as const) : []),
    ...(view !== null && shouldDrawEntities(view, recipe) ? ([['logical', labWords.entities.layerName]] as const) : []),
  ];
}

/** The layers that are shown until the user chooses. Networks and tunnels are then only named in the footnote. */
export const defaultLayers: Readonly<Record<CanvasLayer, boolean>> = {
  replication: true,
  management: false,
  tunnels: false,
  logical: true,
};
