import { labWords } from '../../words.ts';
import type { CanvasLayout, NodeBlock } from '../layout.ts';
import { hasStopped, type DrawnLink } from './drawn-links.ts';

const words = labWords.replication;

/** What one arrow stands for: a link to one node or, if `block` is set, all links from a source into that block. */
export interface LinkBundle {
  readonly link: DrawnLink;
  readonly block: NodeBlock | null;
}

/** Replaces the links into a block by one counted link, if any of their nodes is hidden behind another row. */
export function bundleLinks(links: readonly DrawnLink[], layout: CanvasLayout): readonly LinkBundle[] {
  const { rowCentresY, positions, blocks } = layout;
  const keepApart = (link: DrawnLink): LinkBundle => ({ link, block: null });
  if (rowCentresY.length <= 2) return links.map(keepApart);
  return blocks.flatMap((block) => {
    const incoming = links.filter(({ to }) => block.nodes.includes(to));
    if (incoming.every(({ to }) => positions.get(to)?.y === rowCentresY[0])) return incoming.map(keepApart);
    return incoming.flatMap((link) => {
      const siblings = incoming.filter(({ from }) => from === link.from);
      return link === siblings[0] ? [{ link: countLinks(link, siblings, block), block }] : [];
    });
  });
}

function countLinks(first: DrawnLink, links: readonly DrawnLink[], { group }: NodeBlock): DrawnLink {
  const stoppedCount = links.filter(hasStopped).length;
  const confirmingCount = links.filter(({ synchronous }) => synchronous).length;
  const labelTitle = words.followerCount(links.length);
  const detail = stoppedCount > 0 ? words.stoppedCount(stoppedCount) : words.confirmingCount(confirmingCount);
  const stateUnlessUp = stoppedCount === links.length ? 'down' : 'unknown';
  return {
    ...first,
    state: links.some(({ state }) => state === 'up') ? 'up' : stateUnlessUp,
    synchronous: confirmingCount > 0,
    isDegraded: stoppedCount > 0,
    isUsual: false,
    labelTitle,
    shortTitle: labelTitle,
    detail,
    accessibleName: words.accessibleName(first.from, group ?? words.otherNodes, `${labelTitle}, ${detail}`),
  };
}
