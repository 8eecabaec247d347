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
  /** The text after the name, e.g. `storage pool · Pending · node-1 and node-2`. */
  readonly detail: string;
  readonly pending: boolean;
  readonly failed: boolean;
}

/** The dimensions of the *board*, the panel below the nodes with all entities of a lab, in CSS pixels. */
export const boardSizes = { rowHeight: 28, minChipWidth: 300, gap: 4, padding: 10, captionAndMargins: 34 };

/** Returns the range of the board's height. A list that needs more than it gets scrolls. */
export function getBoardHeights(entityCount: number, width: number): { min: number; max: number } {
  const { rowHeight, minChipWidth, gap, padding, captionAndMargins } = boardSizes;
  const rowCount = Math.ceil(entityCount / Math.max(1, Math.floor((width - padding + gap) / (minChipWidth + gap))));
  const getHeight = (maxRows: number) => Math.min(rowCount, maxRows) * rowHeight + captionAndMargins;
  return { min: getHeight(2), max: getHeight(8) };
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
 */
export function listEntityChips(entities: readonly EntityView[], nodeCount: number): readonly EntityChipModel[] {
  return [...indexEntitiesByKey(entities)]
    .toSorted(([, a], [, b]) => getSortRank(a) - getSortRank(b))
    .map(([key, entity]) => ({
      key,
      name: entity.name,
      detail: describeEntity(entity, nodeCount),
      pending: entity.pending,
      failed: hasEntityFailed(entity),
    }));
}

function getSortRank(entity: EntityView): number {
  if (hasEntityFailed(entity)) return 0;
  if (entity.pending) return 1;
  return entity.on.length > 1 ? 2 : 3;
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
