import type { EntityView } from '../../../shared/model/entity.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import { formatCountWithNoun } from '../../lib/format.ts';
import { labWords } from '../words.ts';
import { hasEntityFailed } from './failed.ts';

const words = labWords.entities;

/**
 * An entity (an object of the product, such as an instance or a storage pool) as a chip: a small button on the canvas.
 */
export interface EntityChipModel {
  readonly key: string;
  readonly name: string;
  /** The text after the name, e.g. `Running` or `storage pool · Pending · node-1 and node-2`. */
  readonly detail: string;
  readonly pending: boolean;
  readonly failed: boolean;
}

/**
 * The board: the panel below the nodes with all entities of a lab. No lines connect the entities to the nodes, so that
 * any number of them stays readable.
 */
export interface EntityBoard {
  /** The entities that only one node has, in one stack under each node. Empty unless the nodes are side by side. */
  readonly stacks: readonly (readonly EntityChipModel[])[];
  /** All other entities, in a tray below the stacks. Each chip names its nodes. */
  readonly trayChips: readonly EntityChipModel[];
}

/** The board's dimensions in CSS pixels. */
export const boardSizes = {
  rowHeight: 28,
  minWidthInStack: 148,
  minWidthInTray: 300,
  gap: 4,
  trayPadding: 10,
  captionHeight: 18,
};

/**
 * Returns the height that a layout reserves for the board, in world units: one value for nodes drawn as cards, and one
 * for nodes drawn as tiles. Only a few heights occur, so that a new entity seldom moves a node. With many nodes and
 * entities, the height below cards is so large that the layout chooses tiles.
 */
export function getBoardReservedHeight(
  entityCount: number,
  nodeCount: number,
): { readonly belowCards: number; readonly belowTiles: number } {
  // Without entities, the space only holds a note.
  if (entityCount === 0) return { belowCards: 56, belowTiles: 56 };
  const isCrowded = nodeCount > 4 && entityCount > 16;
  return { belowCards: isCrowded ? 220 : 132, belowTiles: 104 };
}

/**
 * Indexes the entities by a key that is stable while they exist. The key includes a counter, because two nodes can have
 * different entities with the same name.
 */
export function indexEntitiesByKey(entities: readonly EntityView[]): ReadonlyMap<string, EntityView> {
  const getId = ({ kind, name }: EntityView) => JSON.stringify([kind, name]);
  const occurrences = new Map<string, number>();
  return new Map(
    entities.map((entity) => {
      const occurrence = (occurrences.get(getId(entity)) ?? 0) + 1;
      occurrences.set(getId(entity), occurrence);
      return [`${getId(entity)} ${String(occurrence)}`, entity];
    }),
  );
}

/**
 * Arranges the entities on a board. Failed entities come first and pending ones next, because the user has to act on
 * them. Entities on several nodes follow, because there are fewer of them.
 * @param areNodesSideBySide whether the nodes form one row in this order, so that each can have a stack under it
 */
export function buildEntityBoard(
  entities: readonly EntityView[],
  nodes: readonly string[],
  areNodesSideBySide: boolean,
): EntityBoard {
  // If one entity of a kind is on several nodes or pending, all of this kind go into the tray, so that they look the
  // same.
  const trayKinds = new Set(
    entities.filter(({ on: placements, pending }) => placements.length > 1 || pending).map(({ kind }) => kind),
  );
  const stacks = (areNodesSideBySide ? nodes : []).map((): EntityChipModel[] => []);
  const trayChips: EntityChipModel[] = [];
  const sorted = [...indexEntitiesByKey(entities)].toSorted(([, a], [, b]) => getSortRank(a) - getSortRank(b));
  for (const [key, entity] of sorted) {
    const { name, kind, on: placements, pending } = entity;
    const [placement] = placements;
    const chip = { key, name, pending, failed: hasEntityFailed(entity) };
    const stack = trayKinds.has(kind) ? undefined : stacks[nodes.indexOf(placement?.node ?? '')];
    if (stack === undefined) trayChips.push({ ...chip, detail: describeEntity(entity, nodes.length) });
    else stack.push({ ...chip, detail: placement?.state ?? entity.state ?? kind });
  }
  return { stacks, trayChips };
}

function getSortRank(entity: EntityView): number {
  if (hasEntityFailed(entity)) return 0;
  if (entity.pending) return 1;
  return entity.on.length > 1 ? 2 : 3;
}

/** Returns the height at which a board needs no scroll bar, in CSS pixels. */
export function getBoardHeight(
  { stacks, trayChips }: EntityBoard,
  widths: { readonly stackWidthPx: number; readonly boardWidthPx: number },
): number {
  const { rowHeight, gap, trayPadding, captionHeight } = boardSizes;
  const countRows = (chips: readonly EntityChipModel[], width: number, minWidth: number): number =>
    Math.ceil(chips.length / Math.max(1, Math.floor((width + gap) / (minWidth + gap))));
  const stackRows = stacks.map((chips) => countRows(chips, widths.stackWidthPx, boardSizes.minWidthInStack));
  const trayRows = countRows(trayChips, widths.boardWidthPx - trayPadding, boardSizes.minWidthInTray);
  return (Math.max(0, ...stackRows) + trayRows) * rowHeight + trayPadding + 2 * gap + captionHeight;
}

/** Summarises entities by kind, e.g. `3 instances, 1 storage volume`. */
export function formatEntityCounts(entities: readonly EntityView[]): string {
  const kinds = [...new Set(entities.map(({ kind }) => kind))];
  return kinds.map((kind) => formatCountWithNoun(entities.filter((one) => one.kind === kind).length, kind)).join(', ');
}

/**
 * Describes an entity, e.g. `storage pool · Created · all 3 nodes`. If its state differs between nodes, each node is
 * listed with its state.
 */
export function describeEntity(entity: EntityView, nodeCount: number): string {
  return [entity.kind, entity.state ?? '', describeLocation(entity, nodeCount)]
    .filter((part) => part !== '')
    .join(' · ');
}

function describeLocation(entity: EntityView, nodeCount: number): string {
  const hasMixedStates = new Set(entity.on.map(({ state }) => state ?? entity.state)).size > 1;
  if (hasMixedStates) return entity.on.map(({ node, state }) => `${node} ${state ?? ''}`.trim()).join(', ');
  if (entity.on.length === nodeCount && nodeCount > 1) return words.onAllNodes(nodeCount);
  return entity.on.length === 0 ? words.onNoNode : formatList(entity.on.map(({ node }) => node));
}
