import { realpath } from 'node:fs/promises';
import { dirname, isAbsolute, join, relative, sep } from 'node:path';
import * as v from 'valibot';
import { LabError } from '../../../../shared/errors.ts';
import { serialiseYaml } from '../../../lib/files/write-yaml.ts';
import { readTextFile } from '../../../lib/files/read-text-file.ts';
import { convertKillercodaMarkdown, wrapInFence } from './killercoda-text.ts';

const optionalText = v.optional(v.string());
/** The schema of one page of a scenario. Each key except `title` holds the name of a file in the scenario's folder. */
const pageSchema = v.object({
  title: optionalText,
  text: optionalText,
  verify: optionalText,
  foreground: optionalText,
  background: optionalText,
  /** The name of `background` on Katacoda, an older platform with the same format. */
  courseData: optionalText,
  /** The name of `foreground` on Katacoda. */
  code: optionalText,
});
/** The schema of a scenario's `index.json`, as in the repository killercoda/scenario-examples. */
const scenarioSchema = v.object({
  title: v.string(),
  description: optionalText,
  details: v.object({
    intro: v.optional(pageSchema),
    steps: v.optional(v.array(pageSchema), []),
    finish: v.optional(pageSchema),
    assets: v.optional(v.unknown()),
  }),
});

/** The features of Killercoda's pages that walkthroughs lack. */
const unsupportedFeatures: readonly { readonly pattern: RegExp; readonly note: string }[] = [
  {
    pattern: /\{\{exec(?:ute)? interrupt/,
    note: 'presses Ctrl-C before a command. Here each command has to end by itself.',
  },
  {
    pattern: /\{\{TRAFFIC_|\[\[HOST\d*_/,
    note: 'uses an address that only Killercoda fills in. Replace or remove it.',
  },
  { pattern: /\{\{exec(?:ute)? HOST[2-9]/, note: 'runs a command on another machine. Change its node.' },
];

/**
 * Converts a scenario of the tutorial platform Killercoda to the Markdown of a walkthrough. Each page becomes a step:
 * its set-up scripts become commands, and its `verify` script becomes a check.
 * @param path the scenario's folder, or its `index.json`
 * @returns the Markdown, and notes on what the author has to do by hand
 * @throws LabError 'input/invalid' if it is not a scenario, or names a file that is missing or outside its folder
 */
export async function importKillercoda(
  path: string,
  recipe: string,
): Promise<{ text: string; notes: readonly string[] }> {
  const indexPath = path.endsWith('.json') ? path : join(path, 'index.json');
  const { title, description, details } = parseScenarioIndex(
    (await readTextFile(indexPath, 'the scenario')).text,
    indexPath,
  );
  const folder = await realpath(dirname(indexPath));
  const notes = details.assets === undefined ? [] : ['Its `assets` were not copied. Create these files with commands.'];
  const { intro, steps, finish } = details;
  const pages = [
    ...(intro === undefined ? [] : [{ title: 'Introduction', ...intro }]),
    ...steps,
    ...(finish === undefined ? [] : [{ title: 'Finish', ...finish }]),
  ];
  const markdownBlocks: string[] = [];
  for (const [pageIndex, page] of pages.entries()) {
    const step = await convertPage(folder, page, pageIndex + 1);
    markdownBlocks.push(...step.markdownBlocks);
    notes.push(...step.notes);
  }
  const frontMatter = {
    title,
    // An estimate of two minutes for each page, and at most ten hours.
    minutes: Math.min(600, 2 * pages.length),
    recipe,
    ...(description ? { summary: description } : {}),
  };
  return { text: `---\n${serialiseYaml(frontMatter)}---\n\n${markdownBlocks.join('\n\n')}\n`, notes };
}

/** A part of the walkthrough, with notes on what its author has to do by hand. */
interface Conversion {
  readonly markdownBlocks: readonly string[];
  readonly notes: readonly string[];
}

type Page = v.InferOutput<typeof pageSchema>;

/** Converts one page to a step: a heading, the set-up commands, the page's text, and a check if it has `verify`. */
async function convertPage(folder: string, page: Page, stepNumber: number): Promise<Conversion> {
  const stepTitle = (page.title ?? '').replaceAll(/\s+/g, ' ').trim() || `Step ${stepNumber}`;
  const setupBlocks = await convertSetupScripts(folder, page);
  const pageText = await readScenarioFile(folder, page.text);
  const stepText = convertKillercodaMarkdown(pageText);
  const featureNotes = unsupportedFeatures
    .filter(({ pattern }) => pattern.test(pageText))
    .map(({ note }) => `"${stepTitle}" ${note}`);
  const check = convertVerifyScript(await readScenarioFile(folder, page.verify), stepTitle, stepText);
  return {
    markdownBlocks: [`## ${stepTitle}`, ...setupBlocks, stepText, ...check.markdownBlocks],
    notes: [...featureNotes, ...check.notes],
  };
}

/** Converts the scripts that Killercoda runs when a page opens to commands that the learner runs on node-1. */
async function convertSetupScripts(folder: string, page: Page): Promise<readonly string[]> {
  const markdownBlocks: string[] = [];
  for (const scriptFile of [page.background ?? page.courseData, page.foreground ?? page.code]) {
    const scriptText = await readScenarioFile(folder, scriptFile);
    const hasMoreThanComments = /^\s*[^#\s]/m.test(scriptText);
    if (hasMoreThanComments)
      markdownBlocks.push('First prepare the node:', wrapInFence('bash node-1', wrapInOwnShell(scriptText)));
  }
  return markdownBlocks;
}

/**
 * Converts a `verify` script to a check. A walkthrough only allows a check after a command that fulfils it, so in a
 * step without any command, the check is put into an HTML comment.
 */
function convertVerifyScript(verifyScript: string, stepTitle: string, stepText: string): Conversion {
  if (verifyScript === '') return { markdownBlocks: [], notes: [] };
  const codeLines = verifyScript.split('\n').filter((line) => !/^\s*(?:#|$)/.test(line));
  // A check's command must be one line without backticks. Any other script is embedded in base64, and is also shown
  // as text so that it can be read.
  const isOneLiner = codeLines.length === 1 && !verifyScript.includes('`');
  const command = isOneLiner
    ? codeLines.join('').trim()
    : `bash <(base64 -d <<< ${Buffer.from(verifyScript).toString('base64')})`;
  const check = `- [ ] The step is done \`node-1$ ${command}\``;
  // In a walkthrough, a command is a code block whose opening fence names a node.
  const stepHasCommand = /[`~]{3}[\w-]+ node-1$/m.test(stepText);
  if (!stepHasCommand)
    return {
      markdownBlocks: [`<!--\n${check.replaceAll('-->', '-- >')}\n-->`],
      notes: [
        `"${stepTitle}" has no command that fulfils its check, so the check is in a comment. Add a solution, then remove the comment.`,
      ],
    };
  const readableScript = isOneLiner ? [] : ['This script checks the step:', wrapInFence('text', verifyScript)];
  return { markdownBlocks: [...readableScript, check], notes: [] };
}

/** Wraps a script so that it runs in its own shell, where `exit` does not close the learner's terminal. */
const wrapInOwnShell = (scriptText: string) => `bash <<'END_OF_SCRIPT'\n${scriptText}\nEND_OF_SCRIPT`;

/**
 * Parses and validates the text of a scenario's `index.json`.
 * @throws LabError 'input/invalid'
 */
function parseScenarioIndex(json: string, indexPath: string): v.InferOutput<typeof scenarioSchema> {
  const fix = 'It needs a `title`, and `details` with `steps` that each name their `text`.';
  try {
    return v.parse(scenarioSchema, JSON.parse(json));
  } catch (error) {
    const why = v.isValiError(error)
      ? `\`${v.getDotPath(error.issues[0]) ?? 'title'}\` is missing or wrong`
      : 'it is not JSON';
    throw new LabError('input/invalid', `${indexPath} is not a scenario of Killercoda: ${why}.`, { fix, cause: error });
  }
}

/**
 * Reads a file of the scenario, or returns an empty text if no file is named. It refuses paths outside the folder, so
 * that a third party's scenario cannot copy the user's other files into the walkthrough.
 */
async function readScenarioFile(folder: string, name: string | undefined): Promise<string> {
  if (name === undefined || name === '') return '';
  const path = await realpath(join(folder, name)).catch(() => join(folder, name));
  const relativePath = relative(folder, path);
  const isOutsideFolder = relativePath.split(sep)[0] === '..' || isAbsolute(relativePath);
  if (isOutsideFolder)
    throw new LabError('input/invalid', `The scenario names "${name}", which is outside its folder.`);
  try {
    return (await readTextFile(path, 'the file')).text.trim();
  } catch (error) {
    if (error instanceof LabError && error.reason === 'empty-file') return '';
    throw error;
  }
}
