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

/** Either a walkthrough, or at least one mistake of its file. Warnings do not keep it from being used. */
export type ReadResult = { readonly warnings: readonly Problem[] } & (
  | { readonly walkthrough: Walkthrough; readonly problems: readonly [] }
  | { readonly walkthrough: null; readonly problems: readonly Problem[] }
);

/** Parses the file of a walkthrough: front matter, an introduction, then a step for each heading. */
export function readWalkthrough(given: string, recipes: RequestContext['recipes']): ReadResult {
  if (given.length > largestFile) {
    const message = `The file has ${given.length} characters. At most ${largestFile} are allowed.`;
    return { walkthrough: null, problems: [{ line: 1, column: 1, message }], warnings: [] };
  }
  const markdown = parseMarkdown(plainLines(given));
  if ('message' in markdown) return { walkthrough: null, problems: [markdown], warnings: [] };
  const problems = new Problems();
  const { children } = markdown.root;
  const [first] = children;
  const front = readFrontMatter(first?.type === 'yaml' ? first : undefined, recipes, problems);
  const readingOf = readings({ problems, markdown, recipes }, front);
  for (const [name, path] of Object.entries(front?.find ?? {})) {
    const why = whyNotFindable(path, readingOf(''));
    if (why !== null) problems.add(front?.placeOf('find', name), ...why);
  }
  const sections = sectionsOf(children.filter(({ type }) => type !== 'yaml'));
  const ids = new Set<string>();
  const headed = sections.steps.map(({ heading, content }) => {
    const title = wordsOf(readInline(heading.children, readingOf(''))).trim();
    return { id: freeId(title, ids), title, line: heading.position?.start.line ?? 1, content };
  });
  const name = headed.length === 0 ? (front?.title ?? '') : 'Introduction';
  const read = (contents: readonly Content[], id: string) => readBlocks(contents, readingOf(id));
  const id = freeId(name, ids);
  const intro = read(withFolds(sections.intro, problems), id);
  const isOnlySummary = intro.length === 0 || (intro.length === 1 && intro[0]?.type === 'paragraph');
  const steps: readonly WalkthroughStep[] = [
    ...(isOnlySummary ? [] : [{ id, title: name, blocks: intro, line: sections.intro[0]?.position?.start.line ?? 1 }]),
    ...headed.map(({ content, ...step }) => ({ ...step, blocks: read(withFolds(content, problems), step.id) })),
  ];
  for (const step of steps) refuseUnreachable(step, problems);
  refuseLeftovers(readingOf(''));
  if (steps.length === 0) problems.add(undefined, 'There are no steps.', 'Each step begins with a line `## Title`.');
  const { all, warnings } = problems;
  if (front === null || all.length > 0) return { walkthrough: null, problems: all, warnings };
  const { title, minutes, needs, find, learned } = front;
  const walkthrough = {
    title,
    summary: front.summary ?? summaryOf(intro),
    minutes,
    needs,
    steps,
    ...(Object.keys(find).length === 0 ? {} : { find }),
    ...(learned.length === 0 ? {} : { learned }),
  };
  return { walkthrough, problems: [], warnings };
}

/** What is worth knowing about a walkthrough without mistakes. */
export function notesOn({ steps }: Walkthrough): readonly string[] {
  if (steps.some(({ blocks }) => commandsOf(blocks).length > 0)) return [];
  return [
    'It has no commands, so nothing runs. A command is a fence that names its node, e.g. ```bash node-1. With `node: node-1` in the front matter, every fence of a shell is one.',
  ];
}

/** Returns the `Reading` for the id of a step. All of them know the same lab. */
function readings(
  given: Pick<Reading, 'problems' | 'recipes'> & { readonly markdown: Markdown },
  front: FrontMatter | null,
): (step: string) => Reading {
  let recipe = front?.recipe ?? null;
  const found = Object.keys(front?.find ?? {}).map((name) => `$${name}`);
  const nodes = [...nodeNames(front?.needs.nodes ?? 0), ...found];
  const [saved, assigned, removed] = [new Set<string>(), new Set<string>(), new Set<string>()];
  const boxes = new Set<number>();
  return (step) => {
    const counts = { command: 0, check: 0, question: 0 };
    return {
      ...given,
      nodes,
      saved,
      assigned,
      removed,
      boxes,
      defaultNode: front?.defaultNode ?? null,
      get recipe() {
        return recipe;
      },
      replaceLab: (next, count) => {
        recipe = next;
        removed.clear();
        nodes.splice(0, nodes.length, ...nodeNames(count), ...found);
      },
      nextId: (kind) => `${step}.${kind}-${(counts[kind] += 1)}`,
    };
  };
}

/** The first paragraph that is more than badges. */
function summaryOf(intro: readonly Block[]): string {
  const texts = intro.map((block) => (block.type === 'paragraph' ? wordsOf(block.content).trim() : ''));
  return texts.find((text) => text.replaceAll(/\[Image[^\]]*\]/g, '').trim() !== '') ?? '';
}

/** The anchor of a title. A second `join-node-2` becomes `join-node-2-1`. */
function freeId(title: string, taken: Set<string>): string {
  const plain = anchorOf(title);
  let id = plain;
  for (let number = 1; taken.has(id); number += 1) id = `${plain}-${number}`;
  taken.add(id);
  return id;
}

/** A check needs a command that fulfils it. Otherwise nobody can be shown how, and nobody can test it. */
function refuseUnreachable({ blocks }: WalkthroughStep, problems: Problems): void {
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
