import { largestFile } from '../../../../shared/model/checked-file.ts';
import type { Block, Problem, Walkthrough, WalkthroughStep } from '../../../../shared/walkthrough/walkthrough.ts';
import { plainLines } from '../../../lib/files/decode-text.ts';
import type { RequestContext } from '../../../core/requests/request.ts';
import { readBlocks } from './blocks.ts';
import { withFolds, type Content } from './folds.ts';
import { whyNotFindable } from '../checks/found-nodes.ts';
import { readFrontMatter, type FrontMatter } from './front-matter.ts';
import { readInline, wordsOf } from './inline.ts';
import { refuseLeftovers } from './leftovers.ts';
import { anchorOf } from './links.ts';
import { parseMarkdown, type Markdown } from './markdown.ts';
import { nodeNames } from './node-names.ts';
import { Problems } from './problems.ts';
import type { Reading } from './reading.ts';
import { sectionsOf } from './sections.ts';
import { commandsOf, tasksOf } from '../tasks.ts';

/**
 * The result of parsing a walkthrough file: the walkthrough, or at least one validation error. Warnings do not prevent
 * its use.
 */
export type ReadResult = { readonly warnings: readonly Problem[] } & (
  | { readonly walkthrough: Walkthrough; readonly problems: readonly [] }
  | { readonly walkthrough: null; readonly problems: readonly Problem[] }
);

/**
 * Parses and validates the Markdown file of a walkthrough: front matter, an introduction, then a step for each heading.
 */
export function readWalkthrough(fileText: string, recipes: RequestContext['recipes']): ReadResult {
  if (fileText.length > largestFile) {
    const message = `The file has ${fileText.length} characters. At most ${largestFile} are allowed.`;
    return { walkthrough: null, problems: [{ line: 1, column: 1, message }], warnings: [] };
  }
  const markdown = parseMarkdown(plainLines(fileText));
  if ('message' in markdown) return { walkthrough: null, problems: [markdown], warnings: [] };
  const problems = new Problems();
  const { children } = markdown.root;
  const [first] = children;
  const frontMatter = readFrontMatter(first?.type === 'yaml' ? first : undefined, recipes, problems);
  const getContext = createContexts({ problems, markdown, recipes }, frontMatter);
  for (const [name, path] of Object.entries(frontMatter?.find ?? {})) {
    const why = whyNotFindable(path, getContext(''));
    if (why !== null) problems.add(frontMatter?.placeOf('find', name), ...why);
  }
  const sections = sectionsOf(children.filter(({ type }) => type !== 'yaml'));
  const ids = new Set<string>();
  const headedSteps = sections.steps.map(({ heading, content }) => {
    const title = wordsOf(readInline(heading.children, getContext(''))).trim();
    return { id: allocateStepId(title, ids), title, line: heading.position?.start.line ?? 1, content };
  });
  const introTitle = headedSteps.length === 0 ? (frontMatter?.title ?? '') : 'Introduction';
  const read = (contents: readonly Content[], id: string) => readBlocks(contents, getContext(id));
  const id = allocateStepId(introTitle, ids);
  const intro = read(withFolds(sections.intro, problems), id);
  // An introduction of a single paragraph is only the summary. A longer one becomes a step.
  const isOnlySummary = intro.length === 0 || (intro.length === 1 && intro[0]?.type === 'paragraph');
  const steps: readonly WalkthroughStep[] = [
    ...(isOnlySummary
      ? []
      : [{ id, title: introTitle, blocks: intro, line: sections.intro[0]?.position?.start.line ?? 1 }]),
    ...headedSteps.map(({ content, ...step }) => ({ ...step, blocks: read(withFolds(content, problems), step.id) })),
  ];
  for (const step of steps) reportUnfulfillableChecks(step, problems);
  refuseLeftovers(getContext(''));
  if (steps.length === 0) problems.add(undefined, 'There are no steps.', 'Each step begins with a line `## Title`.');
  const { all: errors, warnings } = problems;
  if (frontMatter === null || errors.length > 0) return { walkthrough: null, problems: errors, warnings };
  const { title, minutes, needs, find, learned } = frontMatter;
  const walkthrough = {
    title,
    summary: frontMatter.summary ?? extractSummary(intro),
    minutes,
    needs,
    steps,
    ...(Object.keys(find).length === 0 ? {} : { find }),
    ...(learned.length === 0 ? {} : { learned }),
  };
  return { walkthrough, problems: [], warnings };
}

/** Returns hints for the author of a valid walkthrough. The only one is that it has no commands. */
export function notesOn({ steps }: Walkthrough): readonly string[] {
  if (steps.some(({ blocks }) => commandsOf(blocks).length > 0)) return [];
  return [
    'It has no commands, so nothing runs. A command is a fence that names its node, e.g. ```bash node-1. With `node: node-1` in the front matter, every fence of a shell is one.',
  ];
}

/**
 * Returns a function that creates the `ParseContext` for a step ID. All contexts share the state of the lab and the
 * saved variables, but each numbers its own blocks.
 */
function createContexts(
  shared: Pick<Reading, 'problems' | 'recipes'> & { readonly markdown: Markdown },
  frontMatter: FrontMatter | null,
): (step: string) => Reading {
  let recipe = frontMatter?.recipe ?? null;
  const findVariables = Object.keys(frontMatter?.find ?? {}).map((name) => `$${name}`);
  const nodes = [...nodeNames(frontMatter?.needs.nodes ?? 0), ...findVariables];
  const [saved, assigned, removed] = [new Set<string>(), new Set<string>(), new Set<string>()];
  const boxes = new Set<number>();
  return (step) => {
    const counts = { command: 0, check: 0, question: 0 };
    return {
      ...shared,
      nodes,
      saved,
      assigned,
      removed,
      boxes,
      defaultNode: frontMatter?.defaultNode ?? null,
      get recipe() {
        return recipe;
      },
      replaceLab: (next, count) => {
        recipe = next;
        removed.clear();
        nodes.splice(0, nodes.length, ...nodeNames(count), ...findVariables);
      },
      nextId: (kind) => `${step}.${kind}-${(counts[kind] += 1)}`,
    };
  };
}

/** Returns the text of the first paragraph that is more than badges. */
function extractSummary(intro: readonly Block[]): string {
  const texts = intro.map((block) => (block.type === 'paragraph' ? wordsOf(block.content).trim() : ''));
  return texts.find((text) => text.replaceAll(/\[Image[^\]]*\]/g, '').trim() !== '') ?? '';
}

/**
 * Returns the anchor of a title as a unique step ID, and adds it to `taken`. A second `join-node-2` becomes
 * `join-node-2-1`.
 */
function allocateStepId(title: string, taken: Set<string>): string {
  const plain = anchorOf(title);
  let id = plain;
  for (let number = 1; taken.has(id); number += 1) id = `${plain}-${number}`;
  taken.add(id);
  return id;
}

/**
 * Reports checks without a command that fulfils them. Such a check can neither be solved for the learner nor be tested.
 */
function reportUnfulfillableChecks({ blocks }: WalkthroughStep, problems: Problems): void {
  for (const { commands, checks } of tasksOf(blocks)) {
    const [check] = checks;
    if (check === undefined || commands.length > 0) continue;
    problems.add(
      { line: check.line, column: 1 },
      'No command fulfils this check.',
      'Put a command before it, or a `<details><summary>Solution</summary>` with one after it.',
    );
  }
}
