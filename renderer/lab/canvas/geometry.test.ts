import { expect, test } from 'vitest';
import { arrangeNodes } from './arrange/arrange.ts';
import { placeClient } from './client/place-client.ts';
import { routeLinks } from './faults/routes.ts';
import { applyCustomPositions, listCuts, type PlacedNodes } from './layout.ts';
import { getLayoutAreas, occupyLines, type LabelledLine } from './occupied.ts';
import { getSegmentRects, listSegments } from './paths.ts';
import { getCentredRect, isClearOf, isInside, type WorldPoint } from './rects.ts';
import { routeReplicationArrows } from './replication/arrows.ts';
import type { DrawnLink } from './replication/drawn-links.ts';
import { buildNetworkBus } from './wires.ts';

/** The canvas in windows that are 1440 and 1024 pixels wide, each with and without the incident card. */
const wide = { width: 1440, height: 560 };
const screens = [wide, { width: 1048, height: 560 }, { width: 1024, height: 360 }, { width: 684, height: 360 }];

function arrange({ count = 3, zoneCount = 0, isParted = false, busCount = 0 }, screen = wide): PlacedNodes {
  const nodes = Array.from({ length: count }, (_, index) => `node-${index + 1}`);
  const groups = Array.from({ length: zoneCount }, (_, zone) => ({
    name: `zone-${zone}`,
    nodes: nodes.filter((_node, index) => index % zoneCount === zone),
  }));
  const partition = { kind: 'sides', groups: [nodes.slice(0, 1), nodes.slice(1)], bridgeNodes: [] } as const;
  const layout = arrangeNodes({ nodes, groups, busCount, partition: isParted ? partition : null }, screen);
  return { layout, positions: layout.positions };
}

/** Builds a thick, a thin and a stopped link in turn. */
const buildLink = (from: string | null, to: string, index: number): DrawnLink => ({
  key: to,
  from,
  to,
  state: index % 3 === 2 ? 'down' : 'up',
  synchronous: index % 3 === 0,
  isDegraded: false,
  labelTitle: 'voting replica',
  shortTitle: 'voting',
  detail: '12 entries behind',
  accessibleName: '',
});
const route = (placed: PlacedNodes, links: readonly DrawnLink[]) =>
  routeReplicationArrows(links, placed, getLayoutAreas(placed), { index: 0, count: 2 });
const routeFrom = (placed: PlacedNodes, leader: string) =>
  route(
    placed,
    [...placed.positions.keys()].filter((node) => node !== leader).map((to, index) => buildLink(leader, to, index)),
  );

function listCollisions(placed: PlacedNodes, lines: readonly LabelledLine[]): readonly string[] {
  const { nodes, texts } = occupyLines(getLayoutAreas(placed), lines);
  const boxes = [...nodes, ...texts];
  return [
    ...boxes.filter((box, index) => !isClearOf(box, boxes.slice(0, index)) || !isInside(box, placed.layout.bounds)),
    ...lines.flatMap(({ points }) => getSegmentRects(points)).filter((segment) => !isClearOf(segment, boxes)),
    ...lines.flatMap(({ points }) => listSegments(points)).filter(([a, b]) => a.x !== b.x && a.y !== b.y),
  ].map((culprit) => JSON.stringify(culprit));
}

const findNodeAt = ({ layout, positions }: PlacedNodes, point: WorldPoint = { x: -9, y: -9 }) =>
  [...positions].find(
    ([, centre]) =>
      !isClearOf(getCentredRect(point, { width: 4, height: 4 }), [getCentredRect(centre, layout.nodeSize)]),
  )?.[0];
const listEnds = (placed: PlacedNodes, { points }: LabelledLine) => [
  findNodeAt(placed, points[0]),
  findNodeAt(placed, points.at(-1)),
];

const scenes = [1, 2, 3, 5, 9, 50]
  .flatMap((count) =>
    [0, 2, 3].flatMap((zoneCount) => [false, true].map((isParted) => ({ count, zoneCount, isParted }))),
  )
  .filter(({ count, zoneCount, isParted }) => zoneCount <= count && (count > 1 || !isParted));

test.each(scenes)('no line crosses a card or a label, whichever node leads: %j', (scene) => {
  for (const screen of screens) {
    const placed = arrange(scene, screen);
    const { layout, positions } = placed;
    expect([positions.size, layout.sides.length, layout.bounds.right]).toEqual([
      scene.count,
      scene.isParted ? 2 : 0,
      screen.width,
    ]);
    expect(new Set(layout.blocks.flatMap(({ group }) => group ?? [])).size).toBe(scene.zoneCount);
    for (const [leader, centre] of [...positions].filter((_, index) => index < 9 || index % 12 === 0)) {
      const where = `${leader} leads, ${screen.width} wide`;
      const frames = [...layout.blocks, ...layout.sides].filter(({ nodes }) => nodes.includes(leader));
      expect(
        frames.filter((frame) => !isInside(getCentredRect(centre, layout.nodeSize), frame)),
        where,
      ).toEqual([]);
      const arrows = routeFrom(placed, leader);
      const client = placeClient(leader, placed, occupyLines(getLayoutAreas(placed), arrows));
      expect(listCollisions(placed, client === null ? arrows : [...arrows, client]), where).toEqual([]);
      expect(
        arrows.map((arrow) => listEnds(placed, arrow)),
        where,
      ).toEqual(
        arrows.map(({ link, endsAtCut, bracket }) => [leader, endsAtCut || bracket !== null ? undefined : link.to]),
      );
    }
  }
});

test.each(scenes.filter(({ count }) => count <= 9))('a wide canvas has every label, and the client: %j', (scene) => {
  const placed = arrange(scene);
  for (const leader of placed.positions.keys()) {
    const arrows = routeFrom(placed, leader);
    expect(
      arrows.filter(({ label }) => label !== null),
      leader,
    ).toHaveLength(scene.count - 1);
    const client = placeClient(leader, placed, occupyLines(getLayoutAreas(placed), arrows));
    expect(findNodeAt(placed, client?.points.at(-1))).toBe(leader);
  }
});

test.each([3, 5])('a client stays in its own zone, and reaches the leader in any other: %i nodes', (count) => {
  for (const screen of screens.slice(0, 2)) {
    const placed = arrange({ count, zoneCount: 3 }, screen);
    for (const leader of placed.positions.keys())
      for (const frame of placed.layout.blocks) {
        const where = `${leader} leads, client in ${frame.group}, ${screen.width} wide`;
        const occupied = occupyLines(getLayoutAreas(placed), routeFrom(placed, leader));
        const client = placeClient(leader, placed, occupied, frame.nodes[0]);
        expect(findNodeAt(placed, client?.points.at(-1)), where).toBe(leader);
        expect(isInside(client!.label, frame), where).toBe(true);
      }
  }
});

test('50 replicas get one counted arrow for each zone', () => {
  const arrows = routeFrom(arrange({ count: 50, zoneCount: 3 }), 'node-20');
  expect(arrows.map(({ label }) => label?.title)).toEqual(['17 replicas', '16 replicas', '16 replicas']);
});

test('a stopped arrow ends at the cut, with its cross', () => {
  const placed = arrange({ isParted: true });
  const [arrow] = route(placed, [buildLink('node-2', 'node-1', 2)]);
  const cutX = listCuts(placed.layout)[0]?.x ?? NaN;
  expect([arrow?.points.at(-1)?.x, arrow?.cross?.x]).toEqual([cutX, cutX]);
});

test.each([3, 5, 9])('a cascade of %i, whose first source is unknown, has all its labels', (count) => {
  const placed = arrange({ count });
  const arrows = route(
    placed,
    [...placed.positions.keys()].map((to, index) => buildLink(index === 0 ? null : `node-${index}`, to, 1)),
  );
  expect([listCollisions(placed, arrows), arrows.filter(({ label }) => label === null)]).toEqual([[], []]);
});

test('arrows follow a node that the user has moved', () => {
  const { layout } = arrange({});
  const placed = { layout, positions: applyCustomPositions(layout, { 'node-1': { x: 200, y: 160 } }) };
  const arrows = routeFrom(placed, 'node-1');
  expect(arrows.flatMap((arrow) => listEnds(placed, arrow))).toEqual(['node-1', 'node-2', 'node-1', 'node-3']);
  expect(listCollisions(placed, arrows)).toEqual([]);
});

test.each([2, 3, 5, 9])('a faulty link joins any two of %i nodes, past the arrows and their labels', (count) => {
  const placed = arrange({ count });
  const arrows = routeFrom(placed, 'node-1');
  const nodes = [...placed.positions.keys()];
  for (const link of nodes.flatMap((from) =>
    nodes.filter((to) => to !== from).map((to) => ({ from, to, short: '50 ms' })),
  )) {
    const lines = routeLinks([link], placed, occupyLines(getLayoutAreas(placed), arrows));
    expect(lines.map((line) => [...listEnds(placed, line), line.label?.hasText])).toEqual([[link.from, link.to, true]]);
    // Such a label lies on its own line, so the two are checked apart.
    expect(listCollisions(placed, [...arrows, ...lines.map((line) => ({ ...line, label: null }))])).toEqual([]);
    expect(listCollisions(placed, [...arrows, ...lines.map((line) => ({ ...line, points: [] }))])).toEqual([]);
  }
});

test.each(scenes.filter(({ count }) => count === 5))('two networks reach every node: %j', (scene) => {
  const placed = arrange({ ...scene, busCount: 2 });
  for (const { lines, drops } of [0, 1].map((index) => buildNetworkBus(placed, index))) {
    expect(drops.map(({ points }) => findNodeAt(placed, points.at(-1)))).toEqual([...placed.positions.keys()]);
    expect(
      listCollisions(
        placed,
        lines.map((points) => ({ points, label: null })),
      ),
    ).toEqual([]);
  }
});
