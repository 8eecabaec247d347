import fc from 'fast-check';
import { expect, test } from 'vitest';
import { chooseNodeForm, type BoxSize } from '../form.ts';
import type { WorldPoint } from '../layout.ts';
import { buildNetworkBus } from '../wires.ts';
import { layoutReplicationNodes, minZoomForLinkLabels, type LinkedLayoutSurroundings } from './arrange.ts';
import { routeReplicationArrows, arrowLabelHeightPx } from './arrows.ts';
import type { ReplicationEnds } from './links.ts';

interface Box {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

const wide = { width: 1096, height: 430 };
const narrow = { width: 728, height: 327 };
const alone: LinkedLayoutSurroundings = {
  busCount: 0,
  hasTunnelArcs: false,
  lowerLayerHeight: 0,
  lowerLayerHeightForTiles: 0,
  hasHostFrames: false,
};
const nameOf = (index: number) => `node-${index + 1}`;

/** @param sources of each node, by number from 1; 0 for none */
function lab(...sources: readonly number[]): { names: string[]; links: ReplicationEnds[] } {
  const links = sources.flatMap((source, index) =>
    source === 0 ? [] : { from: nameOf(source - 1), to: nameOf(index) },
  );
  return { names: sources.map((_, index) => nameOf(index)), links };
}

/**
 * Chains, stars, splits and other trees, then any sources for two databases: circles, two sources of a node, and none.
 */
const labs = fc.integer({ min: 2, max: 9 }).chain((count) => {
  const all = Array.from({ length: count }, (_, index) => index);
  const anySources = fc.array(fc.integer({ min: -1, max: count }), { minLength: count, maxLength: 2 * count });
  return fc.oneof(
    fc.constant(lab(...all)),
    fc.constant(lab(...all.map((index) => Math.min(index, 1)))),
    fc
      .tuple(...all.map((index) => fc.integer({ min: index === 1 ? 1 : 0, max: index })))
      .map((sources) => lab(...sources)),
    anySources.map((sources) => {
      const links = sources.map((source, index): ReplicationEnds => {
        const to = nameOf(index % count);
        return { from: source < 1 || nameOf(source - 1) === to ? null : nameOf(source - 1), to };
      });
      return {
        names: all.map(nameOf),
        links: [...new Map(links.map((one) => [`${one.from} ${one.to}`, one])).values()],
      };
    }),
  );
});
const others = fc.oneof(
  fc.constant(alone),
  fc.record({
    busCount: fc.integer({ min: 0, max: 2 }),
    hasTunnelArcs: fc.boolean(),
    lowerLayerHeight: fc.constantFrom(0, 70, 124),
    lowerLayerHeightForTiles: fc.constantFrom(0, 96),
    hasHostFrames: fc.boolean(),
  }),
);
const screens = fc.oneof(
  fc.constantFrom(wide, narrow),
  fc.record({ width: fc.integer({ min: 400, max: 2400 }), height: fc.integer({ min: 160, max: 1000 }) }),
);

const around = ({ x, y }: WorldPoint, { width, height }: BoxSize): Box => ({
  left: x - width / 2,
  right: x + width / 2,
  top: y - height / 2,
  bottom: y + height / 2,
});
const between = (a: WorldPoint, b: WorldPoint): Box =>
  around({ x: (a.x + b.x) / 2, y: (a.y + b.y) / 2 }, { width: Math.abs(a.x - b.x), height: Math.abs(a.y - b.y) });
/** Touching does not count. */
const meets = (a: Box, b: Box) =>
  a.left < b.right - 0.01 && b.left < a.right - 0.01 && a.top < b.bottom - 0.01 && b.top < a.bottom - 0.01;
const grown = (box: Box): Box => ({
  left: box.left - 1,
  right: box.right + 1,
  top: box.top - 1,
  bottom: box.bottom + 1,
});
const partsOf = (points: readonly WorldPoint[]) =>
  points.slice(1).map((end, index) => between(points[index] ?? end, end));

test('every node and link is drawn once, nothing overlaps, and no line passes behind a node or a label', () => {
  const property = fc.property(labs, screens, others, ({ names, links }, screen, other) => {
    const layout = layoutReplicationNodes(names, links, screen, other);
    const { positions, nodeSize, bounds } = layout;
    const arrows =
      layout.linkRouting === undefined ? [] : routeReplicationArrows(links, positions, nodeSize, layout.linkRouting);
    expect([...positions.keys()].toSorted()).toEqual(names);
    expect(arrows.map(({ link }) => link)).toEqual(links);
    expect(chooseNodeForm(layout.spacePerNode, 1)).toBe(layout.baseForm);

    const nodes = new Map([...positions].map(([name, at]) => [name, around(at, nodeSize)]));
    const labels = arrows.map(({ label: { x, y, width } }) =>
      around({ x: x + width / 2, y }, { width, height: arrowLabelHeightPx / minZoomForLinkLabels }),
    );
    const boxes = [...nodes.values(), ...labels];
    expect(boxes.filter((one) => boxes.some((next) => next !== one && meets(one, next)))).toEqual([]);
    const whole = between(bounds, { x: bounds.x + bounds.width, y: bounds.y + bounds.height });
    const buses = Array.from({ length: other.busCount }, (_, index) =>
      buildNetworkBus(layout, positions, index, other.busCount),
    );
    const drops = buses.flatMap((bus) =>
      bus.drops.map(({ junction }) => between(junction, { x: junction.x, y: -nodeSize.height / 2 })),
    );
    expect(drops.filter((drop) => boxes.some((one) => meets(drop, one)))).toEqual([]);

    for (const [index, { link, points, label }] of arrows.entries()) {
      const touches = (at: WorldPoint | undefined) =>
        [...nodes].flatMap(([name, node]) => (at !== undefined && meets(between(at, at), grown(node)) ? name : []));
      expect([touches(points[0]), touches(points.at(-1))]).toEqual([link.from === null ? [] : [link.from], [link.to]]);
      const foreign = boxes.filter((one) => label.placement === 'beside' || one !== labels[index]);
      const strangers = arrows.filter((one) => one.link.from !== link.from).flatMap((one) => partsOf(one.points));
      for (const part of partsOf(points)) {
        expect(foreign.filter((one) => meets(part, one))).toEqual([]);
        expect(meets(part, whole) && buses.every(({ topBusLabelPosition }) => topBusLabelPosition.y < part.top)).toBe(
          true,
        );
        // Links of different sources may cross, but never run along each other.
        const isLevel = (one: Box) => one.right - one.left > one.bottom - one.top;
        expect(strangers.filter((one) => isLevel(one) === isLevel(part) && meets(grown(one), grown(part)))).toEqual([]);
      }
    }
  });
  fc.assert(property, { seed: 26, numRuns: 200 });
});

test('a cascade is a tree if it has a wide canvas to itself, and a row if not', () => {
  const { names, links } = lab(0, 1, 1, 3);
  const tree = layoutReplicationNodes(names, links, wide, alone);
  const cells = names
    .map((name) => tree.positions.get(name))
    .map((at) => [(at?.x ?? 0) / tree.pitch.width, (at?.y ?? 0) / tree.pitch.height]);
  expect([tree.baseForm, ...cells]).toEqual(['card', [0, 0.5], [1, 0], [1, 1], [2, 1]]);
  expect(layoutReplicationNodes(names, links, narrow, alone)).toMatchObject({
    baseForm: 'small',
    linkRouting: { shape: 'row' },
  });
  expect(layoutReplicationNodes(names, links, wide, { ...alone, busCount: 1 })).toMatchObject({
    rowCentresY: [0],
    linkRouting: { shape: 'row' },
  });
});

test('a primary with eight standbys keeps its names and labels in the smallest window', () => {
  const { names, links } = lab(0, 1, 1, 1, 1, 1, 1, 1, 1);
  const { baseForm, bounds } = layoutReplicationNodes(names, links, narrow, alone);
  expect(baseForm).toBe('tile');
  expect(Math.min(narrow.width / bounds.width, narrow.height / bounds.height)).toBeGreaterThanOrEqual(
    minZoomForLinkLabels,
  );
});
