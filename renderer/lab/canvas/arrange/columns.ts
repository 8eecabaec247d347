import { minWidthByForm, sizeByForm, type NodeForm } from '../form.ts';
import type { Arrangement, LayoutRequest } from './request.ts';

/** The margin of a layout at the left and right, in world units. */
export const sideMargin = 16;

/** The range of the gap between two nodes of a row. */
const gapsByForm: Readonly<Record<NodeForm, { min: number; max: number }>> = {
  card: { min: 16, max: 140 },
  small: { min: 12, max: 90 },
  tile: { min: 12, max: 80 },
  cell: { min: 10, max: 16 },
};
const directGap = { min: 124, max: 360 };
const spacing = { padding: 12, sidePadding: 8, gap: 16, labelledGap: 60, minFrameWidth: 112, minSideWidth: 170 };

interface Span {
  readonly nodes: readonly string[];
  readonly left: number;
  readonly right: number;
}

/** The horizontal half of a layout. */
export interface Columns {
  readonly nodeWidth: number;
  readonly places: readonly { readonly node: string; readonly x: number; readonly row: number }[];
  readonly blocks: readonly (Span & { readonly group: string | null })[];
  readonly sides: readonly (Span & { readonly side: number | null })[];
}

/** A side of a partition, the nodes between the sides, or the whole lab, divided by zone. */
interface Section {
  readonly side: number | null;
  readonly nodes: readonly string[];
  readonly blocks: readonly { group: string | null; nodes: readonly string[]; columnCount: number }[];
}

function listSections({ nodes: allNodes, groups = [], partition }: LayoutRequest, rowCount: number): Section[] {
  const buildSection = (nodes: readonly string[], side: number | null): Section => {
    const blocks = [
      { group: null, nodes: nodes.filter((node) => !groups.some((group) => group.nodes.includes(node))) },
      ...groups.map((group) => ({ group: group.name, nodes: group.nodes.filter((node) => nodes.includes(node)) })),
    ]
      .filter((block) => block.nodes.length > 0)
      .map((block) => ({ ...block, columnCount: Math.ceil(block.nodes.length / rowCount) }));
    return { side, nodes, blocks };
  };
  if (partition?.kind !== 'sides') return [buildSection(allNodes, null)];
  const sides = partition.groups.map(buildSection);
  return partition.bridgeNodes.length === 0 ? sides : sides.toSpliced(1, 0, buildSection(partition.bridgeNodes, null));
}

/** Divides the width among sides, zones and nodes, with nodes as wide as possible. Returns null if they do not fit. */
export function planColumns(request: LayoutRequest, arrangement: Arrangement, screenWidth: number): Columns | null {
  const { form, rowCount } = arrangement;
  const sections = listSections(request, rowCount);
  const columnCount = sections.flatMap(({ blocks }) => blocks).reduce((sum, block) => sum + block.columnCount, 0);
  const blockGaps = request.hasGapLabels === true ? [spacing.labelledGap, spacing.gap] : [spacing.gap];
  for (const blockGap of blockGaps)
    for (let nodeWidth = sizeByForm[form].width; nodeWidth >= minWidthByForm[form]; nodeWidth -= 8) {
      const narrowest = placeSections(sections, arrangement, { nodeWidth, blockGap, extraPerColumn: 0 });
      const spareWidth = screenWidth - sideMargin - (narrowest.sides.at(-1)?.right ?? 0);
      if (spareWidth < 0) continue;
      const extraPerColumn = spareWidth / columnCount;
      const columns = placeSections(sections, arrangement, { nodeWidth, blockGap, extraPerColumn });
      return request.partition?.kind === 'sides' ? columns : { ...columns, sides: [] };
    }
  return null;
}

function placeSections(
  sections: readonly Section[],
  arrangement: Arrangement,
  { nodeWidth, blockGap, extraPerColumn }: { nodeWidth: number; blockGap: number; extraPerColumn: number },
): Columns {
  const gap = arrangement.isDirect ? directGap : gapsByForm[arrangement.form];
  const places: Columns['places'][number][] = [];
  const blocks: Columns['blocks'][number][] = [];
  let x = sideMargin;
  const sides = sections.map((section, sectionIndex) => {
    const isSide = section.side !== null;
    const previous = sections[sectionIndex - 1];
    if (previous !== undefined) x += isSide && previous.side !== null ? spacing.labelledGap : spacing.sidePadding;
    const left = x;
    const sidePadding = isSide ? spacing.sidePadding : 0;
    for (const [index, { group, nodes, columnCount }] of section.blocks.entries()) {
      x += index === 0 ? sidePadding : blockGap;
      const padding = group === null ? 0 : spacing.padding;
      const contentWidth = columnCount * (nodeWidth + gap.min) - gap.min + 2 * padding;
      const minWidth = Math.max(spacing.minFrameWidth, isSide ? spacing.minSideWidth / section.blocks.length : 0);
      const width = Math.floor(Math.max(contentWidth, minWidth) + columnCount * extraPerColumn);
      // A pair or a triangle spends most of its spare width on the gap that holds the arrow.
      const extraGap = (width - contentWidth) / (arrangement.isDirect ? 1.2 : columnCount);
      const pitch = nodeWidth + Math.floor(Math.min(gap.max, gap.min + extraGap));
      for (const { node, row, column } of assignCells(nodes, columnCount, arrangement))
        places.push({ node, row, x: Math.round(x + width / 2 + column * pitch) });
      blocks.push({ group, nodes, left: x, right: x + width });
      x += width;
    }
    x += sidePadding;
    return { side: section.side, nodes: section.nodes, left, right: x };
  });
  return { nodeWidth, places, blocks, sides };
}

/** Gives each node of a block its row, and its column as counted from the block's centre. */
function assignCells(nodes: readonly string[], columnCount: number, { rowCount, isDirect }: Arrangement) {
  return nodes.map((node, index) => {
    const isTriangle = isDirect && rowCount === 2;
    if (isTriangle) return index === 0 ? { node, row: 0, column: 0 } : { node, row: 1, column: index - 1.5 };
    const row = Math.floor(index / columnCount);
    // With more than two rows, a short row is not centred, so that a line can pass between the columns.
    const rowLength = rowCount > 2 ? columnCount : Math.min(columnCount, nodes.length - row * columnCount);
    return { node, row, column: (index % columnCount) - (rowLength - 1) / 2 };
  });
}
