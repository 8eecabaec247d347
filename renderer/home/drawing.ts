import { hasVotes, type DatabaseInfo } from '../../shared/model/database.ts';
import type { RecipeInfo } from '../../shared/model/recipe.ts';
import type { GlyphKind } from '../parts/kinds.ts';

/** The drawing of a recipe's default lab: nodes as boxes with glyphs, connected by a bus. */
export interface Drawing {
  /** In the units of the 384 x 104 picture. */
  readonly boxes: readonly { readonly x: number; readonly width: number; readonly glyphs: readonly GlyphKind[] }[];
  readonly bus: { readonly from: number; readonly to: number };
  /** Whether there are tunnels between the nodes. */
  readonly tunnels: boolean;
  /** Below the nodes: the first command that a user would type, since products can have the same drawing. Empty if none fits. */
  readonly caption: string;
}

export const picture = { width: 384, height: 104, gap: 28, glyph: 18, pitch: 22 } as const;

/** Characters that fit below the nodes. */
const longestCaption = 40;

/** Centres the lab in the picture. Draws at most 5 nodes. */
export function drawLab(
  recipe: Pick<RecipeInfo, 'databases' | 'defaultNodes' | 'tunnels' | 'hasNetwork' | 'console'>,
): Drawing {
  const count = Math.min(recipe.defaultNodes, 5);
  const width = recipe.databases.length * picture.pitch + 28;
  const scale = Math.min(1, (picture.width - 32) / (count * (width + picture.gap) - picture.gap));
  const pitch = (width + picture.gap) * scale;
  const total = count * pitch - picture.gap * scale;
  const left = (picture.width - total) / 2;
  const boxes = Array.from({ length: count }, (_, node) => ({
    x: left + node * pitch,
    width: width * scale,
    glyphs: recipe.databases.map((database, index) =>
      glyphOf(database, node === leaderOf(database, index, recipe.databases.length, count)),
    ),
  }));
  const first = boxes[0]?.x ?? left;
  const command = recipe.console.find((line) => line.length <= longestCaption);
  return {
    boxes,
    caption: command === undefined ? '' : `$ ${command}`,
    bus: { from: first + (width * scale) / 2 - 20, to: first + total - (width * scale) / 2 + 20 },
    tunnels: recipe.tunnels !== false && recipe.hasNetwork === true,
  };
}

function leaderOf(database: DatabaseInfo, index: number, databases: number, nodes: number): number {
  // Each database elects its own leader, so the drawing shows different ones. Databases without elections are active on the first node.
  if (!hasVotes(database)) return 0;
  const order = databases >= 3 ? [1, 0, 2] : [0, nodes - 1];
  return (order[index] ?? index) % nodes;
}

function glyphOf(database: DatabaseInfo, leads: boolean): GlyphKind {
  if (hasVotes(database)) return leads && database.traits.leaderless !== true ? 'leader' : 'voter';
  return leads ? 'active' : 'standby';
}
