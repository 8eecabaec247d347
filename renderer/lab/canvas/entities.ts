import type { EntityView } from '../../../shared/model/lab.ts';
import { listed } from '../../../shared/text/sentences.ts';
import { count } from '../../lib/format.ts';
import { labWords } from '../words.ts';
import { hasFailed } from './failed.ts';
import { formBox } from './form.ts';
import { arcsBelow, type Layout, type Point } from './layout.ts';

const words = labWords.entities;

/** An object that only one node has, shown under its card. */
export interface EntityPill {
  readonly key: string;
  readonly name: string;
  readonly state: string;
  readonly pending: boolean;
  readonly failed: boolean;
  readonly node: string;
  readonly place: Point;
  /** Maximum width in world units. */
  readonly room: number;
  /** The line from the card to the pill. */
  readonly path: string;
}

/** An object that several nodes may have: a bar below all nodes, with a dot under each node that has it. */
export interface EntityBar {
  readonly key: string;
  readonly name: string;
  /** `storage pool · Pending · node-1 and node-2` */
  readonly detail: string;
  readonly pending: boolean;
  readonly failed: boolean;
  readonly left: number;
  readonly width: number;
  readonly y: number;
  readonly dots: readonly { readonly node: string; readonly x: number }[];
}

export interface EntityDrawing {
  readonly pills: readonly EntityPill[];
  readonly bars: readonly EntityBar[];
  /** A line for each node, down to its lowest bar. */
  readonly lines: readonly { readonly node: string; readonly path: string }[];
  /** Describes what is left out; empty if nothing is. */
  readonly more: string;
  readonly height: number;
}

/** Heights in world units. */
const room = { pills: 42, firstBar: 36, bar: 36, more: 22, none: 56 };

/** One object, or with `group` all objects of a kind that are on one node each. Then `on` has their descriptions instead of states. */
type BarEntity = EntityView & { readonly group?: true };

/** Objects under their own node, and objects below all nodes. */
export interface Sorted {
  readonly own: readonly EntityView[];
  readonly shared: readonly BarEntity[];
}

/** With more nodes, there is no room under each one. */
const mostWithPills = 4;

/**
 * If any object of a kind is on several nodes or pending, all of this kind are shared, so that they look the same. Failed objects come first
 * and are never part of a group, then pending ones, because the user has to act.
 * @param nodes number of nodes
 */
export function sorted(entities: readonly EntityView[], nodes: number): Sorted {
  const kinds = new Set(entities.filter(({ on, pending }) => on.length > 1 || pending).map(({ kind }) => kind));
  const isShared = ({ on, kind, name }: EntityView): boolean =>
    on.length !== 1 || (kinds.has(kind) && !alike(entities, kind, name));
  const shared = entities.filter(isShared);
  const own = entities.filter((entity) => !isShared(entity));
  const urgent = (one: EntityView): number => (hasFailed(one) ? 0 : one.pending ? 1 : 2);
  const first = [...shared].sort((a, b) => urgent(a) - urgent(b));
  if (nodes <= mostWithPills) return { own, shared: first };
  const [failed, well] = [own.filter((one) => hasFailed(one)), own.filter((one) => !hasFailed(one))];
  const waiting = first.filter((one) => urgent(one) < 2);
  return { own: [], shared: [...failed, ...waiting, ...grouped(well), ...first.filter((one) => urgent(one) === 2)] };
}

function grouped(own: readonly EntityView[]): readonly BarEntity[] {
  return [...new Set(own.map(({ kind }) => kind))].flatMap((kind): readonly BarEntity[] => {
    const all = own.filter((one) => one.kind === kind);
    const [first] = all;
    if (first === undefined || all.length === 1) return all;
    const on = all.map(({ name, state, on: [at] }) => ({
      node: at?.node ?? '',
      state: words.at(`${name} ${state ?? ''}`.trim(), at?.node ?? ''),
    }));
    return [{ ...first, name: count(all.length, kind), state: null, on, facts: [], group: true }];
  });
}

/** Two members can have different volumes with the same name. */
function alike(entities: readonly EntityView[], kind: string, name: string): boolean {
  return entities.filter((other) => other.kind === kind && other.name === name).length > 1;
}

/** Height of the layer below the nodes in world units. @param most maximum number of bars */
export function entitiesHeight(entities: readonly EntityView[], most: number, nodes: number): number {
  const { own, shared } = sorted(entities, nodes);
  const bars = Math.min(most, shared.length);
  if (own.length + bars === 0) return room.none;
  const pills = own.length > 0 ? room.pills : 0;
  // A line for what is left out, or for the time of the last response.
  return pills + (bars === 0 ? 0 : room.firstBar + (bars - 1) * room.bar + 16) + room.more;
}

/** The layer below the nodes. Pills follow their nodes; bars are below all of them. */
export function entityDrawing(
  layout: Layout,
  places: ReadonlyMap<string, Point>,
  entities: readonly EntityView[],
  most: number,
): EntityDrawing {
  const { own, shared } = sorted(entities, places.size);
  const half = formBox[layout.base].height / 2;
  const lowest = Math.max(...layout.rows, ...[...places.values()].map((at) => at.y), 0);
  const floor = lowest + half + arcsBelow(layout);
  const first = floor + (own.length > 0 ? room.pills : 0) + room.firstBar;
  const inset = Math.min(64, layout.bounds.width / 12);
  const bars = shared.slice(0, most).map((entity, index): EntityBar => {
    // A group may have several objects of one node.
    const holders = [...new Set(entity.on.map(({ node }) => node))].flatMap((node) => {
      const at = places.get(node);
      return at === undefined ? [] : [{ node, x: at.x }];
    });
    return {
      key: `${entity.kind} ${entity.name}`,
      name: entity.name,
      detail: detailOf(entity, places.size),
      pending: entity.pending,
      failed: hasFailed(entity),
      left: layout.bounds.x + 16 + inset,
      width: layout.bounds.width - 32 - 2 * inset,
      y: first + index * room.bar,
      dots: layout.rows.length === 1 ? holders : [],
    };
  });
  return {
    pills: [...places].flatMap(([node, at]) => pillsOf(node, at, half, own, layout)),
    bars,
    lines: linesTo(bars, places),
    more: moreWords(shared.slice(most)),
    height: entitiesHeight(entities, most, places.size),
  };
}

function linesTo(bars: readonly EntityBar[], places: ReadonlyMap<string, Point>): EntityDrawing['lines'] {
  return [...places].flatMap(([node, at]) => {
    const last = bars.findLast((bar) => bar.dots.some((dot) => dot.node === node));
    return last === undefined ? [] : [{ node, path: `M${String(at.x)} ${String(at.y)}V${String(last.y)}` }];
  });
}

function pillsOf(node: string, at: Point, half: number, own: readonly EntityView[], layout: Layout): EntityPill[] {
  const here = own.filter(({ on }) => on[0]?.node === node);
  const fits = layout.base === 'card' ? 2 : 1;
  const y = at.y + half + 26;
  const pill = (key: string, name: string, state: string, of: readonly EntityView[], x: number): EntityPill => ({
    key: `${node} ${key}`,
    name,
    state,
    pending: of.some(({ pending }) => pending),
    failed: of.some((one) => hasFailed(one)),
    node,
    place: { x, y },
    room: here.length === 1 || here.length > fits ? layout.pitch.width - 24 : 150,
    path: `M${String(x)} ${String(at.y)}V${String(y)}`,
  });
  if (here.length > fits) return [pill('all', entityNamesOrCounts(here), '', here, at.x)];
  return here.map((entity, index) => {
    const x = at.x + (index - (here.length - 1) / 2) * 158;
    return pill(`${entity.kind} ${entity.name}`, entity.name, entity.state ?? entity.kind, [entity], x);
  });
}

/** Their names if these are short, otherwise the number of each kind. */
export function entityNamesOrCounts(entities: readonly EntityView[]): string {
  const names = entities.map(({ name }) => name).join(', ');
  return names.length <= 24 ? names : countKinds(entities);
}

/** `3 instances, 1 storage volume` */
export function countKinds(entities: readonly EntityView[]): string {
  const kinds = [...new Set(entities.map(({ kind }) => kind))];
  return kinds.map((kind) => count(entities.filter((one) => one.kind === kind).length, kind)).join(', ');
}

function moreWords(hidden: readonly BarEntity[]): string {
  const single = hidden.filter(({ group }) => group === undefined);
  const groups = hidden.flatMap(({ group, name }) => (group === undefined ? [] : [name]));
  return hidden.length === 0
    ? ''
    : words.more([...groups, countKinds(single)].filter((part) => part !== '').join(', '));
}

/** `storage pool · Created · all 3 nodes`. If its state differs between nodes, each node is listed with its state. */
export function detailOf(entity: BarEntity, nodes: number): string {
  if (entity.group) return entity.on.map(({ state }) => state ?? '').join(', ');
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
