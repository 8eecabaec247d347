import type { Heading, RootContent } from 'mdast';

/** What becomes a step. */
export interface Section {
  readonly heading: Heading;
  readonly content: RootContent[];
}

const isHeading = (node: RootContent, depth: number): node is Heading =>
  node.type === 'heading' && node.depth === depth;

/**
 * Splits a file at `##`. A single `#` is its title, but several are steps, too. A file with neither is split at its
 * largest headings. Headings in `<details>` belong to it.
 */
export function sectionsOf(nodes: readonly RootContent[]): {
  readonly intro: readonly RootContent[];
  readonly steps: readonly Section[];
} {
  const headings = unfolded(nodes).filter((node) => node.type === 'heading');
  const tops = headings.filter(({ depth }) => depth === 1);
  const below = Math.min(...headings.map(({ depth }) => (depth === 1 ? 7 : depth)));
  const depths = tops.length > 1 || below === 7 ? [1, 2] : [below];
  const starts = new Set<RootContent>(headings.filter(({ depth }) => depths.includes(depth)));
  const intro: RootContent[] = [];
  const steps: Section[] = [];
  for (const node of nodes) {
    if (node.type === 'heading' && starts.has(node)) steps.push({ heading: node, content: [] });
    else if (steps.length > 0 || !isHeading(node, 1)) (steps.at(-1)?.content ?? intro).push(node);
  }
  const [first, second] = steps;
  const isTitle = first?.heading.depth === 1 && second?.heading.depth === 2 && first.content.length < 2;
  if (isTitle) intro.push(...(steps.shift()?.content ?? []));
  // Such a heading only names a group of steps.
  return { intro, steps: steps.filter(({ heading, content }) => heading.depth > 1 || content.length > 0) };
}

/**
 * Without what is between `<details>` and `</details>`, unless an end is missing: that mistake must not take the other
 * steps with it.
 */
function unfolded(nodes: readonly RootContent[]): readonly RootContent[] {
  let depth = 0;
  const outside = nodes.filter((node) => {
    const tags = (node.type === 'paragraph' ? node.children : [node]).flatMap((one) =>
      one.type === 'html' && !one.value.startsWith('<!--') ? (one.value.match(/<\/?details\b/gi) ?? []) : [],
    );
    for (const tag of tags) depth = Math.max(0, depth + (tag.includes('/') ? -1 : 1));
    return depth === 0;
  });
  return depth === 0 ? outside : nodes;
}
