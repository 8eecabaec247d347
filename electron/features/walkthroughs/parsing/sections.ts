import type { Heading, RootContent } from 'mdast';

/** A heading with its content, which becomes a step of the walkthrough. */
export interface StepSection {
  readonly heading: Heading;
  readonly content: RootContent[];
}

const isHeading = (block: RootContent, depth: number): block is Heading =>
  block.type === 'heading' && block.depth === depth;

/**
 * Splits a walkthrough into its introduction and its steps, and drops its title.
 * - Normally the highest subheadings (`##`, or else `###` and so on) begin steps.
 * - With several `#` headings, or without subheadings, both `#` and `##` begin steps.
 * - Headings inside `<details>` never begin a step.
 */
export function splitIntoSections(blocks: readonly RootContent[]): {
  readonly intro: readonly RootContent[];
  readonly steps: readonly StepSection[];
} {
  const headings = listBlocksOutsideDetails(blocks).filter((block) => block.type === 'heading');
  const topHeadingCount = headings.filter(({ depth }) => depth === 1).length;
  const subheadingDepths = headings.map(({ depth }) => depth).filter((depth) => depth > 1);
  const doTopHeadingsBeginSteps = topHeadingCount > 1 || subheadingDepths.length === 0;
  const stepDepths = doTopHeadingsBeginSteps ? [1, 2] : [Math.min(...subheadingDepths)];
  const stepHeadings = new Set<RootContent>(headings.filter(({ depth }) => stepDepths.includes(depth)));
  const intro: RootContent[] = [];
  const steps: StepSection[] = [];
  for (const block of blocks) {
    const currentStep = steps.at(-1);
    if (block.type === 'heading' && stepHeadings.has(block)) steps.push({ heading: block, content: [] });
    else if (currentStep !== undefined) currentStep.content.push(block);
    // A `#` that begins no step is the title.
    else if (!isHeading(block, 1)) intro.push(block);
  }
  // If `#` headings begin steps, the title has become the first step. It is recognised by having at most one block
  // before a `##`. That block is the introduction.
  const [firstStep, secondStep] = steps;
  const isFirstStepTheTitle =
    firstStep?.heading.depth === 1 && secondStep?.heading.depth === 2 && firstStep.content.length <= 1;
  if (isFirstStepTheTitle) {
    intro.push(...firstStep.content);
    steps.shift();
  }
  // Drop `#` headings without content, which only name a group of steps.
  return { intro, steps: steps.filter(({ heading, content }) => heading.depth > 1 || content.length > 0) };
}

/**
 * Returns the blocks outside `<details>` elements. If an end tag is missing, it returns all blocks, so that this error
 * does not hide the later steps.
 */
function listBlocksOutsideDetails(blocks: readonly RootContent[]): readonly RootContent[] {
  let openDetailsCount = 0;
  const blocksOutside = blocks.filter((block) => {
    const elements = block.type === 'paragraph' ? block.children : [block];
    // The start and end tags of `<details>`, except in HTML comments.
    const tags = elements.flatMap((element) =>
      element.type === 'html' && !element.value.startsWith('<!--')
        ? (element.value.match(/<\/?details\b/gi) ?? [])
        : [],
    );
    for (const tag of tags) openDetailsCount = Math.max(0, openDetailsCount + (tag.includes('/') ? -1 : 1));
    return openDetailsCount === 0;
  });
  return openDetailsCount === 0 ? blocksOutside : blocks;
}
