import type { Heading, RootContent } from 'mdast';

/** A heading with its content, which becomes a step of the walkthrough. */
export interface StepSection {
  readonly heading: Heading;
  readonly content: RootContent[];
}

const isHeading = (node: RootContent, depth: number): node is Heading =>
  node.type === 'heading' && node.depth === depth;

/**
 * Splits a walkthrough into its introduction and its steps, normally at `##` headings. A single `#` is the title, but
 * if there are several, they begin steps too. A file with neither is split at its highest headings. Headings inside
 * `<details>` do not split.
 */
export function splitIntoSections(nodes: readonly RootContent[]): {
  readonly intro: readonly RootContent[];
  readonly steps: readonly StepSection[];
} {
  const headings = listNodesOutsideDetails(nodes).filter((node) => node.type === 'heading');
  const topHeadings = headings.filter(({ depth }) => depth === 1);
  const highestSubheadingDepth = Math.min(...headings.map(({ depth }) => (depth === 1 ? 7 : depth)));
  const depths = topHeadings.length > 1 || highestSubheadingDepth === 7 ? [1, 2] : [highestSubheadingDepth];
  const starts = new Set<RootContent>(headings.filter(({ depth }) => depths.includes(depth)));
  const intro: RootContent[] = [];
  const steps: StepSection[] = [];
  for (const node of nodes) {
    if (node.type === 'heading' && starts.has(node)) steps.push({ heading: node, content: [] });
    else if (steps.length > 0 || !isHeading(node, 1)) (steps.at(-1)?.content ?? intro).push(node);
  }
  const [first, second] = steps;
  const isTitle = first?.heading.depth === 1 && second?.heading.depth === 2 && first.content.length < 2;
  if (isTitle) intro.push(...(steps.shift()?.content ?? []));
  // Drop `#` headings without content, which only name a group of steps.
  return { intro, steps: steps.filter(({ heading, content }) => heading.depth > 1 || content.length > 0) };
}

/**
 * Returns the nodes outside `<details>` elements. If an end tag is missing, it returns all nodes, so that this error
 * does not hide the later steps.
 */
function listNodesOutsideDetails(nodes: readonly RootContent[]): readonly RootContent[] {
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
