import type { EntityView } from '../../../shared/model/entity.ts';
import { listed } from '../../../shared/text/sentences.ts';
import { count } from '../../lib/format.ts';
import { labWords } from '../words.ts';
import { hasFailed } from './failed.ts';

const words = labWords.entities;

/** An object on the canvas. */
export interface Chip {
  readonly key: string;
  readonly name: string;
  /** `Running`, `storage pool · Pending · node-1 and node-2` */
  readonly detail: string;
  readonly pending: boolean;
  readonly failed: boolean;
}

/** All objects of a lab, below its nodes. No line leads to them, so that any number can be read. */
export interface Board {
  /** The objects that only one node has: a stack under each node. None if the nodes are not side by side. */
  readonly stacks: readonly (readonly Chip[])[];
  /** All others. Each names its nodes. */
  readonly shared: readonly Chip[];
}

/**
 * In CSS pixels: the distance between rows, the least widths of chips, the gap between them, the edges of their tray,
 * and the line below them.
 */
export const chipSize = { pitch: 28, own: 148, shared: 300, gap: 4, tray: 10, caption: 18 };

/**
 * Height that a layout reserves below cards and below tiles, in world units. It has few steps, so that a new object
 * seldom moves a node. Many nodes with many objects become tiles.
 */
export function boardRoom(objects: number, nodes: number): { readonly below: number; readonly belowTiles: number } {
  if (objects === 0) return { below: 56, belowTiles: 56 };
  return { below: nodes > 4 && objects > 16 ? 220 : 132, belowTiles: 104 };
}

/**
 * The objects by a key that stays the same while they exist. Two nodes can have different objects with the same name.
 */
export function entitiesByKey(entities: readonly EntityView[]): ReadonlyMap<string, EntityView> {
  const idOf = ({ kind, name }: EntityView) => JSON.stringify([kind, name]);
  const seen = new Map<string, number>();
  return new Map(
    entities.map((entity) => {
      const number = (seen.get(idOf(entity)) ?? 0) + 1;
      seen.set(idOf(entity), number);
      return [`${idOf(entity)} ${String(number)}`, entity];
    }),
  );
}

/**
 * Failed objects come first, then pending ones, because the user has to act. Then those of several nodes, which are
 * fewer.
 * @param isAligned whether the nodes are side by side in this order, so that each can have its own objects under it
 */
export function boardOf(entities: readonly EntityView[], nodes: readonly string[], isAligned: boolean): Board {
  // If one object of a kind is on several nodes or pending, all of this kind are shared, so that they look the same.
  const kinds = new Set(entities.filter(({ on, pending }) => on.length > 1 || pending).map(({ kind }) => kind));
  const stacks = (isAligned ? nodes : []).map((): Chip[] => []);
  const shared: Chip[] = [];
  const urgency = (one: EntityView): number => (hasFailed(one) ? 0 : one.pending ? 1 : one.on.length > 1 ? 2 : 3);
  for (const [key, entity] of [...entitiesByKey(entities)].toSorted(([, a], [, b]) => urgency(a) - urgency(b))) {
    const { name, kind, on, pending } = entity;
    const chip = { key, name, pending, failed: hasFailed(entity) };
    const stack = kinds.has(kind) ? undefined : stacks[nodes.indexOf(on[0]?.node ?? '')];
    if (stack === undefined) shared.push({ ...chip, detail: detailOf(entity, nodes.length) });
    else stack.push({ ...chip, detail: on[0]?.state ?? entity.state ?? kind });
  }
  return { stacks, shared };
}

/** The height at which a board needs no scroll bar, in CSS pixels. @param widths of one stack and of the whole board */
export function heightOf({ stacks, shared }: Board, widths: { readonly stack: number; readonly all: number }): number {
  const { pitch, gap, tray, caption } = chipSize;
  const rows = (chips: readonly Chip[], width: number, least: number): number =>
    Math.ceil(chips.length / Math.max(1, Math.floor((width + gap) / (least + gap))));
  const own = stacks.map((chips) => rows(chips, widths.stack, chipSize.own));
  return (Math.max(0, ...own) + rows(shared, widths.all - tray, chipSize.shared)) * pitch + tray + 2 * gap + caption;
}

/** `3 instances, 1 storage volume` */
export function countKinds(entities: readonly EntityView[]): string {
  const kinds = [...new Set(entities.map(({ kind }) => kind))];
  return kinds.map((kind) => count(entities.filter((one) => one.kind === kind).length, kind)).join(', ');
}

/** `storage pool · Created · all 3 nodes`. If its state differs between nodes, each node is listed with its state. */
export function detailOf(entity: EntityView, nodes: number): string {
  const differ = new Set(entity.on.map(({ state }) => state ?? entity.state)).size > 1;
  const where = differ
    ? entity.on.map(({ node, state }) => `${node} ${state ?? ''}`.trim()).join(', ')
    : entity.on.length === nodes && nodes > 1
      ? words.onAll(nodes)
      : entity.on.length === 0
        ? words.onNone
        : listed(entity.on.map(({ node }) => node));
  return [entity.kind, entity.state ?? '', where].filter((part) => part !== '').join(' · ');
}
