import { hasElections } from '../../shared/model/replication.ts';
import type { DatabaseView } from '../../shared/model/database.ts';
import type { RecipeInfo } from '../../shared/model/recipe.ts';
import type { GlyphKind } from '../parts/kinds.ts';

/**
 * A node in the small cluster drawing on a lab's or recipe's card. It has one glyph (a symbol for its role) per
 * database.
 */
export interface DrawnNode {
  /** The position of the node's top left corner. */
  readonly x: number;
  readonly y: number;
  readonly glyphs: readonly GlyphKind[];
}

/**
 * The layout of a small cluster drawing: nodes in centred rows, with the shortest row at the top, so that three form a
 * triangle.
 */
export interface ClusterDrawing {
  readonly nodes: readonly DrawnNode[];
  /** The size of each node. */
  readonly nodeSize: { readonly width: number; readonly height: number };
  readonly width: number;
  readonly height: number;
}

/** The size of a glyph, and the distance from one glyph to the next, in pixels. */
export const glyphMetrics = { size: 14, pitch: 16 } as const;

/**
 * Lays out nodes in a roughly square grid.
 * @param padding the space around the glyphs of a node
 * @param gap the space between nodes
 */
export function layOutClusterDrawing(
  glyphsByNode: readonly (readonly GlyphKind[])[],
  padding: number,
  gap: number,
): ClusterDrawing {
  const maxGlyphs = Math.max(1, ...glyphsByNode.map(({ length }) => length));
  const nodeSize = {
    width: (maxGlyphs - 1) * glyphMetrics.pitch + glyphMetrics.size + 2 * padding,
    height: glyphMetrics.size + 2 * padding,
  };
  const [columnPitch, rowPitch] = [nodeSize.width + gap, nodeSize.height + gap];
  // With this many columns, the drawing is about as wide as it is high.
  const columnsForSquare = Math.round(Math.sqrt((glyphsByNode.length * rowPitch) / columnPitch));
  const columnCount = Math.min(glyphsByNode.length, Math.max(2, columnsForSquare));
  const rowCount = Math.ceil(glyphsByNode.length / Math.max(1, columnCount));
  const emptyCells = rowCount * columnCount - glyphsByNode.length;
  const drawnNodes = glyphsByNode.map((glyphs, index) => {
    // All empty cells are in the top row, half of them on each side.
    const isInTopRow = index < columnCount - emptyCells;
    const column = isInTopRow ? index + emptyCells / 2 : (index + emptyCells) % columnCount;
    const row = isInTopRow ? 0 : Math.floor((index + emptyCells) / columnCount);
    return { x: column * columnPitch, y: row * rowPitch, glyphs };
  });
  return {
    nodes: drawnNodes,
    nodeSize,
    width: Math.max(0, columnCount * columnPitch - gap),
    height: Math.max(0, rowCount * rowPitch - gap),
  };
}

/**
 * Returns the role glyphs of a recipe's default lab, for the database that drills write to, or else the first one. At
 * most 5 nodes are drawn.
 */
export function getRecipeGlyphs(
  recipe: Pick<RecipeInfo, 'databases' | 'defaultNodes'> & { readonly drills?: { readonly database: string } },
): GlyphKind[][] {
  const database = recipe.databases.find(({ id }) => id === recipe.drills?.database) ?? recipe.databases[0];
  return Array.from({ length: Math.min(recipe.defaultNodes, 5) }, (_, nodeIndex) => {
    if (database === undefined) return ['none'];
    if (!hasElections(database)) return [nodeIndex === 0 ? 'active' : 'standby'];
    return [nodeIndex === 0 && database.traits.leaderless !== true ? 'leader' : 'voter'];
  });
}

/** Returns the role glyphs of a running lab: for each node, its observed role in each database. */
export function getLabGlyphs(
  nodes: readonly { readonly name: string }[],
  databases: readonly DatabaseView[],
): GlyphKind[][] {
  return nodes.map(({ name }) =>
    databases.map(({ replicas }) => replicas.find(({ node }) => node === name)?.kind ?? 'none'),
  );
}
