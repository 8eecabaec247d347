import type { FaultyLink } from '../../../../shared/links/overview.ts';
import type { NodeGroup } from '../../../../shared/model/zones.ts';
import type { CanvasLayout } from '../layout.ts';
import type { WorldRect } from '../rects.ts';

/** A delay that all links between two zones have, in both directions. One label replaces their lines. */
export interface ZoneLatency {
  readonly from: string;
  readonly to: string;
  readonly links: readonly [FaultyLink, ...FaultyLink[]];
}

/** Finds the pairs of zones between which every link has the same delay, and loses nothing. */
export function listZoneLatencies(zones: readonly NodeGroup[], faults: readonly FaultyLink[]): readonly ZoneLatency[] {
  return zones.flatMap((one, index) =>
    zones.slice(index + 1).flatMap((other): ZoneLatency[] => {
      const joins = (a: string, b: string) => one.nodes.includes(a) && other.nodes.includes(b);
      const links = faults.filter(({ from, to }) => joins(from, to) || joins(to, from));
      const [first, ...rest] = links;
      if (first === undefined || first.delayMs === 0 || first.loss > 0) return [];
      const isUniform = links.every(({ isBothWays, short }) => isBothWays && short === first.short);
      const isComplete = links.length === one.nodes.length * other.nodes.length;
      return isUniform && isComplete ? [{ from: one.name, to: other.name, links: [first, ...rest] }] : [];
    }),
  );
}

const maxCharsInGap = '1000 ms'.length;
const minGapWidth = 56;

/** Returns the place for a latency between the headers of its zones. Null if they are apart, or it does not fit. */
export function findLatencyGap({ from, to, links }: ZoneLatency, { blocks, sides }: CanvasLayout): WorldRect | null {
  const index = blocks.findIndex(({ group }) => group === from);
  const [left, right] = [blocks[index], blocks[index + 1]];
  if (left === undefined || right?.group !== to || sides.length > 0 || links[0].short.length > maxCharsInGap)
    return null;
  if (right.left - left.right < minGapWidth) return null;
  return { left: left.right, right: right.left, top: left.top, bottom: left.top + 42 };
}
