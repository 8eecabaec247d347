import { compareNames } from '../../../shared/text/name-order.ts';
import type { Card } from './card.ts';
import type { Size } from './form.ts';
import type { Point } from './layout.ts';

/** The names of the nodes, those of the same host next to each other. Without hosts, the order does not change. */
export function byHost(cards: ReadonlyMap<string, Card>): readonly string[] {
  const hosts = [...new Set([...cards.values()].map(({ host }) => host))].toSorted((a, b) => compareNames(a, b));
  return hosts.flatMap((host) => [...cards.values()].filter((card) => card.host === host).map(({ name }) => name));
}

/** The frame around neighbours on the same host, in world units. */
export interface HostFrame extends Point, Size {
  /** Unique on the canvas. */
  readonly id: string;
  readonly host: string;
  /** No node of the host can be reached. */
  readonly isAway: boolean;
}

/** Distance of a frame from its nodes, in world units. There is more above, for the name. */
const gap = { side: 7, top: 18 };

/**
 * The frames of all hosts. Nodes of a host that are not next to each other, because the row ended or a user moved them,
 * have several.
 * @param box size of a node in world units
 * @param pitch distance between the centres of neighbours
 */
export function hostFrames(
  cards: ReadonlyMap<string, Card>,
  places: ReadonlyMap<string, Point>,
  box: Size,
  pitch: Size,
): readonly HostFrame[] {
  const runs: { readonly host: string; readonly names: string[]; last: Point }[] = [];
  for (const name of byHost(cards)) {
    const host = cards.get(name)?.host ?? '';
    const at = places.get(name);
    if (host === '' || at === undefined) continue;
    const run = runs.at(-1);
    const isNext = run?.host === host && at.y === run.last.y && at.x - run.last.x === pitch.width;
    if (run !== undefined && isNext) {
      run.names.push(name);
      run.last = at;
    } else runs.push({ host, names: [name], last: at });
  }
  return runs.map(({ host, names, last }) => {
    const [first = ''] = names;
    const x = (places.get(first)?.x ?? 0) - box.width / 2 - gap.side;
    const y = last.y - box.height / 2 - gap.top;
    const own = [...cards.values()].filter((card) => card.host === host);
    return {
      id: first,
      host,
      x,
      y,
      width: last.x + box.width / 2 + gap.side - x,
      height: last.y + box.height / 2 + gap.side - y,
      isAway: own.every(({ state }) => state === 'unknown'),
    };
  });
}
