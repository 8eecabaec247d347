import { expect, it } from 'vitest';
import { layoutNodes, type CanvasLayout } from '../layout.ts';
import { layoutReplicationNodes } from '../replication/arrange.ts';
import { routeReplicationArrows } from '../replication/arrows.ts';
import { getCentredRect, isOverlapping, getBoundingRect } from './rects.ts';
import { getRoutingSpace, listReplicationLabelRects } from './routing-space.ts';
import { estimateFaultLabelSize, routeFaultLines } from './routes.ts';

const screen = { width: 1096, height: 400 };
const names = (count: number) => Array.from({ length: count }, (_, index) => `node-${index + 1}`);
const streams = ['node-2', 'node-3'].map((to) => ({ from: 'node-1', to }));
const alone = {
  busCount: 0,
  hasTunnelArcs: false,
  lowerLayerHeight: 0,
  lowerLayerHeightForTiles: 0,
  hasHostFrames: false,
};
const layouts: Readonly<Record<string, CanvasLayout>> = {
  'a row': layoutNodes(names(3), screen),
  'two rows': layoutNodes(names(9), screen),
  'a tree': layoutReplicationNodes(names(3), streams, screen, alone),
  'a row with replication': layoutReplicationNodes(names(3), streams, screen, { ...alone, busCount: 1 }),
};

function draw(layout: CanvasLayout, pairs: readonly (readonly [string, string])[]) {
  const { positions, nodeSize } = layout;
  const arrows =
    layout.linkRouting === undefined ? [] : routeReplicationArrows(streams, positions, nodeSize, layout.linkRouting);
  const drawn = { layout, positions, nodeWorldSize: nodeSize, contentScale: 1, replicationArrows: arrows };
  const links = pairs.map(([from, to]) => ({ from, to, short: '50 ms' }));
  const routes = routeFaultLines(links, positions, getRoutingSpace(drawn, false), listReplicationLabelRects(drawn));
  return {
    routes,
    taken: [...[...positions.values()].map((at) => getCentredRect(at, nodeSize)), ...listReplicationLabelRects(drawn)],
  };
}

it.each(Object.entries(layouts))('joins any two nodes of %s without covering anything', (_name, layout) => {
  const all = [...layout.positions];
  for (const [from, start] of all)
    for (const [to, end] of all.filter(([name]) => name !== from)) {
      const { routes, taken } = draw(layout, [[from, to]]);
      const { points = [], label = null } = routes[0] ?? {};
      const parts = points.slice(1).map((point, at) => getBoundingRect([points[at] ?? point, point]));
      const areas = label === null ? parts : [...parts, getCentredRect(label, estimateFaultLabelSize('50 ms'))];
      const touches = (at: number, node: typeof start) =>
        isOverlapping(
          getCentredRect(points.at(at) ?? node, { width: 4, height: 4 }),
          getCentredRect(node, layout.nodeSize),
        );
      expect(
        {
          ends: [touches(0, start), touches(-1, end)],
          hasText: label?.hasText,
          covered: taken.filter((one) => areas.some((area) => isOverlapping(one, area))),
        },
        `${from} to ${to}`,
      ).toEqual({ ends: [true, true], hasText: true, covered: [] });
    }
});

it.each(Object.entries(layouts))('keeps the labels of several links in %s apart', (_name, layout) => {
  const { routes } = draw(layout, [
    ['node-1', 'node-2'],
    ['node-2', 'node-1'],
    ['node-1', 'node-3'],
    ['node-2', 'node-3'],
  ]);
  const labels = routes.flatMap(({ label }) =>
    label ? [getCentredRect(label, estimateFaultLabelSize(label.hasText ? '50 ms' : ''))] : [],
  );
  expect(labels.map((one) => labels.filter((other) => isOverlapping(one, other)).length)).toEqual([1, 1, 1, 1]);
});
