import type { BadLink, LinkOverview } from '../../../../shared/links/overview.ts';
import { sideOf } from '../../links/sides.ts';
import type { Layout } from '../layout.ts';
import type { Shape } from '../sides/shape.ts';

/**
 * With more bad links than this, only those of one node are drawn, and each node shows how many it has. Between rows
 * there is little room.
 */
const mostLines = ({ rows, links }: Layout): number => (rows.length > 1 && links === undefined ? 2 : 5);

/** The lines of one node are only drawn up to this number. */
const mostOfNode = 8;

const touches = ({ from, to }: BadLink, node: string | undefined): boolean => from === node || to === node;

/**
 * The links that get a line. The cuts of a partition get none, since its sides are framed.
 * @param focus the hovered or selected nodes
 */
export function drawnLinks({ others }: LinkOverview, layout: Layout, focus: readonly string[]): readonly BadLink[] {
  if (others.length <= mostLines(layout)) return others;
  const own = others.filter((link) => touches(link, focus[0]));
  return own.length <= mostOfNode ? own : own.filter((link) => touches(link, focus[1]));
}

/** What a node shows about its links. */
export interface FaultTag {
  /** E.g. `A`. Null if it is on no side of a partition. */
  readonly side: string | null;
  /** The number of its bad links, if these are not always drawn. */
  readonly hidden: number;
}

/** The tag of a node. */
export function tagOf({ sides, others }: LinkOverview, layout: Layout, node: string, shape: Shape | null): FaultTag {
  const hidden = others.length <= mostLines(layout) ? 0 : others.filter((link) => touches(link, node)).length;
  const drawn = shape?.is === 'sides' ? { groups: shape.groups, bridges: shape.between, only: [] } : sides;
  return { side: sideOf(drawn, node), hidden };
}
