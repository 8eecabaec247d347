import { hasVotes, type DatabaseView } from '../../shared/model/database.ts';
import type { RecipeInfo } from '../../shared/model/recipe.ts';
import type { GlyphKind } from '../parts/kinds.ts';

/** A node in a small drawing. */
export interface DrawnNode {
  /** Its top left corner. */
  readonly x: number;
  readonly y: number;
  readonly glyphs: readonly GlyphKind[];
}

/** Nodes in centred rows, with the shortest row at the top, so that three form a triangle. */
export interface Drawing {
  readonly nodes: readonly DrawnNode[];
  /** The size of each node. */
  readonly box: { readonly width: number; readonly height: number };
  readonly width: number;
  readonly height: number;
}

/** The size of a glyph, and the distance from one to the next. */
export const glyph = { size: 14, pitch: 16 } as const;

/** @param padding around the glyphs of a node @param gap between nodes */
export function draw(nodes: readonly (readonly GlyphKind[])[], padding: number, gap: number): Drawing {
  const most = Math.max(1, ...nodes.map(({ length }) => length));
  const box = { width: (most - 1) * glyph.pitch + glyph.size + 2 * padding, height: glyph.size + 2 * padding };
  const [across, down] = [box.width + gap, box.height + gap];
  const columns = Math.min(nodes.length, Math.max(2, Math.round(Math.sqrt((nodes.length * down) / across))));
  const rows = Math.ceil(nodes.length / Math.max(1, columns));
  const missing = rows * columns - nodes.length;
  const drawn = nodes.map((glyphs, index) => {
    const isTop = index < columns - missing;
    const place = isTop ? index + missing / 2 : (index + missing) % columns;
    return { x: place * across, y: isTop ? 0 : Math.floor((index + missing) / columns) * down, glyphs };
  });
  return { nodes: drawn, box, width: Math.max(0, columns * across - gap), height: Math.max(0, rows * down - gap) };
}

/** The roles in a recipe's default lab, in the database that clients write to. At most 5 nodes. */
export function recipeGlyphs(
  recipe: Pick<RecipeInfo, 'databases' | 'defaultNodes'> & { readonly drills?: { readonly database: string } },
): GlyphKind[][] {
  const database = recipe.databases.find(({ id }) => id === recipe.drills?.database) ?? recipe.databases[0];
  return Array.from({ length: Math.min(recipe.defaultNodes, 5) }, (_, node) => {
    if (database === undefined) return ['none'];
    if (!hasVotes(database)) return [node === 0 ? 'active' : 'standby'];
    return [node === 0 && database.traits.leaderless !== true ? 'leader' : 'voter'];
  });
}

/** The observed roles of each node, one for each database. */
export function labGlyphs(
  nodes: readonly { readonly name: string }[],
  databases: readonly DatabaseView[],
): GlyphKind[][] {
  return nodes.map(({ name }) =>
    databases.map(({ replicas }) => replicas.find(({ node }) => node === name)?.kind ?? 'none'),
  );
}
