import { maxUserFileBytes } from '../../../../shared/model/checked-file.ts';
import type {
  WalkthroughBlock,
  ValidationProblem,
  Walkthrough,
  WalkthroughStep,
} from '../../../../shared/walkthrough/walkthrough.ts';
import { normaliseLineEnds } from '../../../lib/files/decode-text.ts';
import type { RequestContext } from '../../../core/requests/request.ts';
import { parseStepBlocks } from './blocks.ts';
import { nestFolds } from './folds.ts';
import { validateFindPath } from '../checks/found-nodes.ts';
import { parseFrontMatter, type FrontMatter } from './front-matter.ts';
import { parseInlineContent, inlineToPlainText } from './inline.ts';
import { reportUnparsedLines } from './unparsed-lines.ts';
import { toHeadingAnchor } from './links.ts';
import { parseMarkdown, type ParsedMarkdown } from './markdown.ts';
import { listNumberedNodeNames } from './node-names.ts';
import { ProblemCollector } from './problems.ts';
import type { ParseContext } from './parse-context.ts';
import { splitIntoSections } from './sections.ts';
import { listCommandBlocks, groupIntoTasks } from '../tasks.ts';
import { listRequestedZones } from '../../../core/requests/read-zones.ts';

/**
 * The result of parsing a walkthrough file: the walkthrough, or at least one validation error. Warnings do not prevent
 * its use.
 */
export type WalkthroughParseResult = { readonly warnings: readonly ValidationProblem[] } & (
  | { readonly walkthrough: Walkthrough; readonly problems: readonly [] }
  | { readonly walkthrough: null; readonly problems: readonly ValidationProblem[] }
);

/**
 * Parses and validates the Markdown file of a walkthrough. The file has front matter, an introduction, and then a step
 * for each heading.
 * 1. The front matter is parsed first, because it defines the lab. Its key `find` defines variables that stand for
 *    nodes, such as `$leader`.
 * 2. The rest is split into sections, whose content is parsed into blocks: text, commands, checks and questions.
 * 3. Checks that cannot be fulfilled, and lines that were not recognised, are reported.
 */
export function readWalkthrough(fileText: string, recipes: RequestContext['recipes']): WalkthroughParseResult {
  if (fileText.length > maxUserFileBytes) {
    const message = `The file has ${fileText.length} characters. At most ${maxUserFileBytes} are allowed.`;
    return { walkthrough: null, problems: [{ line: 1, column: 1, message }], warnings: [] };
  }
  const markdown = parseMarkdown(normaliseLineEnds(fileText));
  const isParseError = 'message' in markdown;
  if (isParseError) return { walkthrough: null, problems: [markdown], warnings: [] };
  const problems = new ProblemCollector();
  const { children } = markdown.root;
  const [firstNode] = children;
  const frontMatter = parseFrontMatter(firstNode?.type === 'yaml' ? firstNode : undefined, recipes, problems);
  const getContext = createContextFactory({ problems, markdown, recipes }, frontMatter);
  const contextOutsideSteps = getContext(/* stepId */ '');
  for (const [name, path] of Object.entries(frontMatter?.nodeVariablePaths ?? {})) {
    const problem = validateFindPath(path, contextOutsideSteps);
    if (problem !== null) problems.add(frontMatter?.findPosition('find', name), ...problem);
  }
  const sections = splitIntoSections(children.filter(({ type }) => type !== 'yaml'));
  const { intro, steps } = parseSections(sections, frontMatter?.title ?? '', contextOutsideSteps, getContext);
  for (const step of steps) reportUnfulfillableChecks(step, problems);
  reportUnparsedLines(contextOutsideSteps);
  if (steps.length === 0) problems.add(undefined, 'There are no steps.', 'Each step begins with a line `## Title`.');
  const { errors, warnings } = problems;
  if (frontMatter === null || errors.length > 0) return { walkthrough: null, problems: errors, warnings };
  const { title, minutes, needs, nodeVariablePaths, learningOutcomes } = frontMatter;
  const walkthrough = {
    title,
    summary: frontMatter.summary ?? extractSummary(intro),
    minutes,
    needs,
    steps,
    ...(Object.keys(nodeVariablePaths).length === 0 ? {} : { find: nodeVariablePaths }),
    ...(learningOutcomes.length === 0 ? {} : { learned: learningOutcomes }),
  };
  return { walkthrough, problems: [], warnings };
}

/**
 * Parses the sections of the file into the blocks of the introduction, and the steps. An introduction of a single
 * paragraph is only the summary. A longer one also becomes the first step.
 */
function parseSections(
  sections: ReturnType<typeof splitIntoSections>,
  walkthroughTitle: string,
  contextOutsideSteps: ParseContext,
  getContext: (stepId: string) => ParseContext,
): { readonly intro: readonly WalkthroughBlock[]; readonly steps: readonly WalkthroughStep[] } {
  // The headings get their IDs before the introduction does, so that each ID matches its heading's anchor.
  const takenStepIds = new Set<string>();
  const stepsWithHeadings = sections.steps.map(({ heading, content }) => {
    const title = inlineToPlainText(parseInlineContent(heading.children, contextOutsideSteps)).trim();
    return { id: allocateStepId(title, takenStepIds), title, line: heading.position?.start.line ?? 1, content };
  });
  const introTitle = stepsWithHeadings.length === 0 ? walkthroughTitle : 'Introduction';
  const introId = allocateStepId(introTitle, takenStepIds);

  // `nestFolds` moves the content of each `<details>` element, such as a hint, into that element.
  const parseBlocks = (content: typeof sections.intro, stepId: string) =>
    parseStepBlocks(nestFolds(content, contextOutsideSteps.problems), getContext(stepId));
  const intro = parseBlocks(sections.intro, introId);
  const isOnlySummary = intro.length === 0 || (intro.length === 1 && intro[0]?.type === 'paragraph');
  const introStep = {
    id: introId,
    title: introTitle,
    blocks: intro,
    line: sections.intro[0]?.position?.start.line ?? 1,
  };
  const steps = [
    ...(isOnlySummary ? [] : [introStep]),
    ...stepsWithHeadings.map(({ content, ...step }) => ({ ...step, blocks: parseBlocks(content, step.id) })),
  ];
  return { intro, steps };
}

/** Returns hints for the author of a valid walkthrough. There is only one hint, for a walkthrough without commands. */
export function listAuthorHints({ steps }: Walkthrough): readonly string[] {
  if (steps.some(({ blocks }) => listCommandBlocks(blocks).length > 0)) return [];
  return [
    'It has no commands, so nothing runs. A command is a fence that names its node, e.g. ```bash node-1. With `node: node-1` in the front matter, every fence of a shell is one.',
  ];
}

/**
 * Returns a function that creates the `ParseContext` for a step ID. All contexts share what is known about the lab and
 * the variables, but each numbers its own blocks.
 */
function createContextFactory(
  shared: Pick<ParseContext, 'problems' | 'recipes'> & { readonly markdown: ParsedMarkdown },
  frontMatter: FrontMatter | null,
): (stepId: string) => ParseContext {
  let recipe = frontMatter?.recipe ?? null;
  const nodeVariables = Object.keys(frontMatter?.nodeVariablePaths ?? {}).map((name) => `$${name}`);
  const nodes = [...listNumberedNodeNames(frontMatter?.needs.nodes ?? 0), ...nodeVariables];
  const zones = new Set(listRequestedZones(frontMatter?.needs ?? {}));
  const savedOutputNames = new Set<string>();
  const assignedShellVariables = new Set<string>();
  const removedNodes = new Set<string>();
  const parsedCheckboxLines = new Set<number>();
  return (stepId) => {
    const blockCounts = { command: 0, check: 0, question: 0 };
    return {
      ...shared,
      nodes,
      zones,
      savedVariables: savedOutputNames,
      assignedShellVariables,
      removedNodes,
      parsedCheckboxLines,
      defaultNode: frontMatter?.defaultNode ?? null,
      get recipe() {
        return recipe;
      },
      // A walkthrough can deploy another lab on its way. Later commands are then validated against that lab.
      replaceLab: (newRecipe, nodeCount) => {
        recipe = newRecipe;
        removedNodes.clear();
        nodes.splice(0, nodes.length, ...listNumberedNodeNames(nodeCount), ...nodeVariables);
      },
      nextId: (kind) => {
        blockCounts[kind] += 1;
        return `${stepId}.${kind}-${blockCounts[kind]}`;
      },
    };
  };
}

/**
 * Returns the text of the first paragraph that has more than just images (e.g. badges). An image's text is
 * `[Image: …]`.
 */
function extractSummary(intro: readonly WalkthroughBlock[]): string {
  const texts = intro.map((block) => (block.type === 'paragraph' ? inlineToPlainText(block.content).trim() : ''));
  return texts.find((text) => text.replaceAll(/\[Image[^\]]*\]/g, '').trim() !== '') ?? '';
}

/**
 * Returns the anchor of a title as a unique step ID, and adds it to `taken`. A second `join-node-2` becomes
 * `join-node-2-1`.
 */
function allocateStepId(title: string, taken: Set<string>): string {
  const anchor = toHeadingAnchor(title);
  let id = anchor;
  for (let number = 1; taken.has(id); number += 1) id = `${anchor}-${number}`;
  taken.add(id);
  return id;
}

/**
 * Reports checks without a command that fulfils them. Such a check can neither be solved for the learner nor be tested.
 */
function reportUnfulfillableChecks({ blocks }: WalkthroughStep, problems: ProblemCollector): void {
  for (const { commands, checks } of groupIntoTasks(blocks)) {
    const [check] = checks;
    if (check === undefined || commands.length > 0) continue;
    problems.add(
      { line: check.line, column: 1 },
      'No command fulfils this check.',
      'Put a command before it, or a `<details><summary>Solution</summary>` with one after it.',
    );
  }
}
