import { DOMParser, onWarningStopParsing } from '@xmldom/xmldom';
import Elk from 'elkjs/lib/elk.bundled.js';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import {
  buildTestAcl,
  buildTestNetwork,
  buildMultiTenantNetwork,
  routerPort,
  typedSwitchPort,
  buildTestSwitch,
  workloadSwitchPort,
} from '../../../../test/fakes/shared/networks.ts';
import { renderDot, buildNetworkGraph, renderMermaid } from '../../../../shared/network/graph-text.ts';
import { getRowTitle, type LogicalNetwork } from '../../../../shared/network/network.ts';
import type { PacketTrace } from '../../../../shared/network/trace.ts';
import { indexNetwork } from '../objects.ts';
import { buildNetworkDiagram, maxPortRows, type DiagramHighlights } from './diagram.ts';
import { getEnclosingRect, listPlacedFigures, textScales } from './figures.ts';
import { lineCornerRadius, buildDiagramLayout, buildDiagramLayoutInput, type LaidOutDiagram } from './layout.ts';
import { anyNetwork } from '../../../../test/fakes/renderer/networks.ts';
import type { DiagramPoint, DiagramRect, SvgShape } from './shapes.ts';
import { renderDiagramSvg } from './save.ts';
import { replaceUnprintable, estimateTextWidth } from './text.ts';

const elk = new Elk();
const seeded = { seed: 26, numRuns: 50 };
const nothing: DiagramHighlights = { trace: null, searchMatchIds: [], selectedId: null };

async function pictureOf(network: LogicalNetwork, interest = nothing): Promise<LaidOutDiagram> {
  const diagram = buildNetworkDiagram(indexNetwork(network), interest);
  const plan = buildDiagramLayoutInput(diagram);
  return { diagram, layout: buildDiagramLayout(plan, await elk.layout(structuredClone(plan.graph))) };
}

/** By more than rounding explains. */
const overlap = (a: DiagramRect, b: DiagramRect) =>
  a.x + 1 < b.x + b.width && b.x + 1 < a.x + a.width && a.y + 1 < b.y + b.height && b.y + 1 < a.y + a.height;
const between = (a: DiagramPoint, b: DiagramPoint): DiagramRect => ({
  x: Math.min(a.x, b.x),
  y: Math.min(a.y, b.y),
  width: Math.abs(a.x - b.x),
  height: Math.abs(a.y - b.y),
});
const grown = ({ x, y, width, height }: DiagramRect, by: number): DiagramRect => ({
  x: x - by,
  y: y - by,
  width: width + 2 * by,
  height: height + 2 * by,
});
const overlapping = (rects: readonly DiagramRect[]) =>
  rects.flatMap((a, at) => rects.slice(at + 1).flatMap((b) => (overlap(a, b) ? [[a, b]] : [])));

function expectAllDrawnOnce(network: LogicalNetwork, picture: LaidOutDiagram): void {
  const ids = listPlacedFigures(picture).flatMap((placed) =>
    placed.draw(1).targets.flatMap((target) => target.objectIds),
  );
  expect(ids).toEqual([...new Set(ids)]);
  for (const owner of [...network.routers, ...network.switches]) {
    expect(ids).toContain(owner.id);
    const rows = picture.diagram.boxes.find(({ id }) => id === owner.id)?.rows ?? [];
    const counted = parseInt(rows.find(({ icon }) => icon === 'more')?.name ?? '0');
    expect(owner.ports.filter(({ id }) => ids.includes(id)).length + counted).toBe(owner.ports.length);
    expect(rows.length).toBeLessThanOrEqual(maxPortRows + 1);
  }
}

function expectNothingCrossed({ diagram, layout }: LaidOutDiagram): void {
  const boxes = [...layout.boxes.values()];
  const all = [...boxes, ...[...layout.lines.values()].map(({ label }) => label)];
  expect(overlapping(all)).toEqual([]);
  expect(
    all.filter(({ x, y, width, height }) => Math.min(x, y, layout.width - x - width, layout.height - y - height) < -1),
  ).toEqual([]);
  for (const { id, fromBoxId, toBoxId } of diagram.lines) {
    const points = layout.lines.get(id)?.points ?? [];
    const parts = points.slice(1).map((at, index) => between(points[index] ?? at, at));
    expect(parts.filter((part) => boxes.some((box) => overlap(part, box)))).toEqual([]);
    const isAt = (at: DiagramPoint | undefined, box: DiagramRect | undefined) =>
      at !== undefined && box !== undefined && overlap(between(at, at), grown(box, 3));
    expect([isAt(points[0], layout.boxes.get(fromBoxId)), isAt(points.at(-1), layout.boxes.get(toBoxId))]).toEqual([
      true,
      true,
    ]);
  }
}

function inkOf({ attributes, text = '' }: SvgShape): DiagramRect {
  const size = Number(attributes['font-size']);
  const isMono = attributes['font-family'] === 'var(--mono)';
  const width = estimateTextWidth(text, { size, isMono, isBold: attributes['font-weight'] === 600 });
  const before = { start: 0, middle: 0.5, end: 1 }[String(attributes['text-anchor'])] ?? 0;
  return {
    x: Number(attributes['x']) - before * width,
    y: Number(attributes['y']) - 0.7 * size,
    width,
    height: 0.7 * size,
  };
}

function expectTextsFit(picture: LaidOutDiagram): void {
  for (const placed of listPlacedFigures(picture))
    for (const scale of textScales) {
      const { backgroundShapes, targets } = placed.draw(scale);
      const inks = [...backgroundShapes, ...targets.flatMap((one) => one.shapes)]
        .filter(({ tag }) => tag === 'text')
        .map(inkOf);
      const { x, width } = placed.kind === 'line' ? targets[0].bounds : placed.bounds;
      const faults = [...overlapping(inks), ...inks.filter((ink) => ink.x < x || ink.x + ink.width > x + width)];
      if (faults.length > 0) expect(faults, `${targets[0].name} at ${scale}`).toEqual([]);
    }
}

function expectNamesAreText(network: LogicalNetwork, picture: LaidOutDiagram): void {
  const svg = new DOMParser({ onError: onWarningStopParsing }).parseFromString(
    renderDiagramSvg(picture, () => 'black'),
    'image/svg+xml',
  );
  const elements = [...svg.getElementsByTagName('*')];
  const tags = ['svg', 'g', 'title', 'rect', 'path', 'circle', 'text'];
  expect(elements.map(({ tagName }) => tagName).filter((tag) => !tags.includes(tag))).toEqual([]);
  const titles = (kind: string) =>
    elements
      .filter((one) => one.getAttribute('class') === kind)
      .map((one) => one.getElementsByTagName('title')[0]?.textContent);
  const starts = (kind: string, all: readonly { id: string; name: string }[]) =>
    all.map((one) => expect.stringContaining(`${kind} ${replaceUnprintable(getRowTitle(one))}`) as unknown);
  expect(titles('switch')).toEqual(starts('Switch', network.switches));
  expect(titles('router')).toEqual(starts('Router', network.routers));
  expect(titles('line')).toHaveLength(picture.diagram.lines.length);
}

it('any network has every object once, with nothing over anything else, and with names as text in its SVG', async () => {
  const property = fc.asyncProperty(anyNetwork, async (network) => {
    const picture = await pictureOf(network);
    expectAllDrawnOnce(network, picture);
    expectNothingCrossed(picture);
    expectTextsFit(picture);
    expectNamesAreText(network, picture);
  });
  await fc.assert(property, { ...seeded, endOnFailure: true });
});

it('names stay text for Graphviz and Mermaid', () => {
  const property = fc.property(anyNetwork, (network) => {
    const graph = buildNetworkGraph(network);
    const names = graph.boxes.map(({ name }) => name.replace(/\p{Cc}/gu, ' '));
    const labels = (text: string, box: RegExp, line: RegExp) => {
      const lines = text.split('\n').slice(1);
      expect(lines.slice(names.length).filter((one) => line.test(one))).toHaveLength(graph.connections.length);
      return lines.slice(0, names.length).map((one) => box.exec(one)?.[1] ?? `not a box: ${one}`);
    };

    const dot = labels(
      renderDot(graph),
      /^ {2}"box-\d+" \[shape=box(?:, style=rounded)?, label="((?:[^"\\&]|\\["\\]|&amp;)*)\\l(?:[^"\\]|\\["\\l])*"\];$/,
      /^ {2}"box-\d+" -- "box-\d+" \[label="(?:[^"\\]|\\["\\n])*"\];$/,
    );
    expect(dot.map((one) => one.replace(/\\(.)|(&)amp;/g, '$1$2'))).toEqual(names);

    const mermaid = labels(
      renderMermaid(graph),
      /^ {2}\w+\(?\["([^"<>&`*]*)(?:<br>[^"<>&`*]*)*"\]\)?$/,
      /^ {2}\w+ ---(?:\|"(?:[^"<>&`*|]|<br>)*"\|)? \w+$/,
    );
    expect(mermaid.map((one) => one.replace(/#(\d+);/g, (_, code) => String.fromCodePoint(Number(code))))).toEqual(
      names,
    );
  });
  fc.assert(property, seeded);
});

it('a large switch has rows for its selected, found and faulty ports, and counts the others', () => {
  const network = buildMultiTenantNetwork(1);
  const switches = network.switches.map((one) => ({
    ...one,
    ports: one.ports.map((port) => (port.name === 'p0-1-13' ? { ...port, state: 'down' as const } : port)),
  }));
  const interest = { trace: null, searchMatchIds: ['lsp p0-1-20'], selectedId: 'lsp p0-1-11' };
  const { boxes } = buildNetworkDiagram(indexNetwork({ ...network, switches }), interest);
  expect(boxes.slice(1, 3).map(({ rows }) => rows.map(({ name, status }) => `${name}: ${status.text}`))).toEqual([
    ['p0-1-11: unbound', 'p0-1-13: not up', 'p0-1-20: unbound', '7 more ports: 7 unbound'],
    ['10 ports: 10 unbound'],
  ]);
});

it('a new switch makes no boxes change places, and one without a router moves nothing', async () => {
  const network = buildMultiTenantNetwork(4);
  const before = (await pictureOf(network)).layout.boxes;
  const orderIn = (boxes: typeof before) =>
    [...before.keys()].toSorted((one, other) => {
      const [a, b] = [boxes.get(one), boxes.get(other)];
      return a === undefined || b === undefined ? 0 : Math.abs(a.x - b.x) > 200 ? a.x - b.x : a.y - b.y;
    });

  const alone = await pictureOf({ ...network, switches: [buildTestSwitch('a'), ...network.switches] });
  expect([...alone.layout.boxes].filter(([id]) => before.has(id))).toEqual([...before]);

  for (const router of network.routers) {
    const routed = await pictureOf({
      ...network,
      switches: [buildTestSwitch('a', [typedSwitchPort('a-r', 'router', 'r-a')]), ...network.switches],
      routers: network.routers.map((one) =>
        one === router ? { ...one, ports: [routerPort('r-a', '10.99.0.1/24'), ...one.ports] } : one,
      ),
    });
    expect(orderIn(routed.layout.boxes)).toEqual(orderIn(before));
  }
});

it('many lines of one box share a bus, which is drawn once and has no gaps', async () => {
  const picture = await pictureOf(buildMultiTenantNetwork(12));
  expectNothingCrossed(picture);
  const toPublic = picture.diagram.lines.filter(({ fromBoxId, toBoxId }) => [fromBoxId, toBoxId].includes('ls public'));
  const courses = toPublic.flatMap(({ id }) => picture.layout.lines.get(id) ?? []);
  const upright = (points: readonly DiagramPoint[]) =>
    points
      .slice(1)
      .map((at, index) => between(points[index] ?? at, at))
      .filter(({ height }) => height > 0);
  const whole = getEnclosingRect(courses.flatMap(({ points }) => points));
  const drawn = courses.flatMap(({ unsharedPoints }) => upright(unsharedPoints));
  const corners = drawn.reduce((sum, { height }) => sum + height, 0) - whole.height;
  expect(new Set(drawn.map(({ x }) => x)).size).toBe(1);
  expect(corners).toBeGreaterThanOrEqual(0);
  expect(corners).toBeLessThanOrEqual(lineCornerRadius * courses.length);
});

it('a port with a short name says which node is down, also when the picture is zoomed out', async () => {
  const port = { ...workloadSwitchPort('vm1', '10.0.0.1', 'node-2'), state: 'node-down' as const };
  const [box] = listPlacedFigures(await pictureOf(buildTestNetwork({ switches: [buildTestSwitch('app', [port])] })));
  const texts = box?.draw(1.6).targets.flatMap(({ shapes }) => shapes.map(({ text }) => text));
  expect(texts).toContainEqual(expect.stringMatching(/^node-2 .*down$/));
});

it('the ACL that drops a packet keeps its whole name when the picture is zoomed out', async () => {
  const acl = buildTestAcl('db-default', 1001, 'drop');
  const network = buildTestNetwork({ switches: [buildTestSwitch('db', [], { acls: [acl.id] })], acls: [acl] });
  const trace = { hops: [{ id: 'ls db', state: 'dropped', matched: [acl.id] }], answer: [] } as unknown as PacketTrace;
  const [box] = listPlacedFigures(await pictureOf(network, { ...nothing, trace }));
  const texts = (scale: number) => box?.draw(scale).backgroundShapes.map(({ text }) => text);
  expect(texts(1)).toContain('Dropped by db-default');
  expect(texts(1.6)).toContain('db-default');
});

it('a zoomed-out switch with a faulty port is red, unless a traced packet has passed it', async () => {
  const network = buildTestNetwork({
    switches: [buildTestSwitch('app', [typedSwitchPort('loose', 'router', 'nowhere')])],
  });
  const trace = { hops: [{ id: 'ls app', state: 'passed', matched: [] }], answer: [] } as unknown as PacketTrace;
  const fillOf = async (interest: DiagramHighlights) =>
    listPlacedFigures(await pictureOf(network, interest))[0]?.draw(3.1).backgroundShapes[0]?.attributes['fill'];
  expect(await fillOf(nothing)).toContain('danger');
  expect(await fillOf({ ...nothing, trace })).toContain('accent');
  expect(renderDot(buildNetworkGraph(network))).toContain('loose not connected');
});

it.each([
  ['dropped', 'Answer dropped', 'danger'],
  ['unknown', 'Answer not known', 'warn'],
])('marks the box at which the answer is %s', async (state, text, colour) => {
  const hop = { id: 'ls app', state: 'passed', matched: [] };
  const trace = { hops: [hop], answer: [{ ...hop, state }] } as unknown as PacketTrace;
  const [box] = listPlacedFigures(
    await pictureOf(buildTestNetwork({ switches: [buildTestSwitch('app')] }), { ...nothing, trace }),
  );
  expect(box?.draw(1).targets[0]?.shapes.flatMap((shape) => shape.text ?? [])).toEqual(['2', 'app', text]);
  expect(box?.draw(3.1).backgroundShapes[0]?.attributes['fill']).toContain(colour);
});
