import type { Heading, RootContent } from 'mdast';

/** A heading with its content, which becomes a step of the walkthrough. */
export interface StepSection {
  readonly heading: Heading;
  readonly content: RootContent[];
}

const isHeading = (node: RootContent, depth: number): node is Heading =>
  node.type === 'heading' && node.depth === depth;

/**
 * Splits a walkthrough into its introduction and its steps. The headings that begin steps depend on the file:
 * - Normally they are the highest subheadings (`##`, or else `###` and so on). A single `#` is then the title, and is
 *   dropped.
 * - With several `#` headings, or without subheadings, both `#` and `##` begin steps.
 * Headings inside `<details>` never begin a step.
 */
export function splitIntoSections(nodes: readonly RootContent[]): {
  readonly intro: readonly RootContent[];
  readonly steps: readonly StepSection[];
} {
  const headings = listNodesOutsideDetails(nodes).filter((node) => node.type === 'heading');
  const topHeadingCount = headings.filter(({ depth }) => depth === 1).length;
  const subheadingDepths = headings.map(({ depth }) => depth).filter((depth) => depth > 1);
  const doTopHeadingsBeginSteps = topHeadingCount > 1 || subheadingDepths.length === 0;
  const stepDepths = doTopHeadingsBeginSteps ? [1, 2] : [Math.min(...subheadingDepths)];
  const stepHeadings = new Set<RootContent>(headings.filter(({ depth }) => stepDepths.includes(depth)));
  const intro: RootContent[] = [];
  const steps: StepSection[] = [];
  for (const node of nodes) {
    const currentStep = steps.at(-1);
    if (node.type === 'heading' && stepHeadings.has(node)) steps.push({ heading: node, content: [] });
    else if (currentStep !== undefined) currentStep.content.push(node);
    // A `#` before the first step is the title.
    else if (!isHeading(node, 1)) intro.push(node);
  }
  // A first `#` with at most one block before a `##` is the title too. That block belongs to the introduction.
  const [first, second] = steps;
  if (first?.heading.depth === 1 && second?.heading.depth === 2 && first.content.length <= 1) {
    intro.push(...first.content);
    steps.shift();
  }
  // Drop `#` headings without content, which only name a group of steps.
  return { intro, steps: steps.filter(({ heading, content }) => heading.depth > 1 || content.length > 0) };
}

/**
 * Returns the nodes outside `<details>` elements. If an end tag is missing, it returns all nodes, so that this error
 * does not hide the later steps.
 */
function listNodesOutsideDetails(nodes: readonly RootContent[]): readonly RootContent[] {
  let openDetailsCount = 0;
  const outside = nodes.filter((node) => {
    const parts = node.type === 'paragraph' ? node.children : [node];
    // The start and end tags of `<details>`, except in HTML comments.
    const tags = parts.flatMap((part) =>
      part.type === 'html' && !part.value.startsWith('<!--') ? (part.value.match(/<\/?details\b/gi) ?? []) : [],
    );
    for (const tag of tags) openDetailsCount = Math.max(0, openDetailsCount + (tag.includes('/') ? -1 : 1));
    return openDetailsCount === 0;
  });
  return openDetailsCount === 0 ? outside : nodes;
}
