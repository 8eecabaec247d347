import { LabError } from '../../../../../shared/errors.ts';
import { scriptsOf, type RecipeScript } from '../../../../core/recipe-folders/format/scripts-of.ts';
import { checkOf, type FolderCase, type FolderTrying } from '../case.ts';
import type { TestedLab } from '../../scripted/tested-lab.ts';
import { type TestReport } from '../report.ts';
import { lastLines } from '../../scripted/last-lines.ts';

/** The line of `recipe.yaml` for a line of a script. Both count from 1. */
export type LineOf = (script: RecipeScript, line: number) => number;

/** Milliseconds for `bash -n`. */
const parseTimeout = 10_000;

/** One node on which `prepare` has run, but not `bootstrap`. */
export const unformed = { nodes: 1, settings: { form: false } } as const;

/** The mistakes that only the image's own bash can find. All others were found when the file was read. */
export const fileCases = (lineOf: LineOf): readonly FolderCase[] => [
  {
    id: 'file/scripts',
    title: 'The image builds, and its bash can read every script',
    quick: true,
    run: async (trying) => {
      const failure = await failureOfPrepare(trying);
      const lab = await trying.bench.open();
      const scripts = scriptsOf(trying.recipe);
      const mistakes = [];
      for (const script of scripts) mistakes.push(...(await mistakesIn(lab, script, lineOf)));
      for (const mistake of mistakes) trying.report(mistake);
      if (mistakes.length > 0) return;
      trying.report(checkOf(`bash -n, ${scripts.length} scripts`, 'no syntax error', null));
      if (failure !== null) throw failure;
    },
  },
];

/** A mistake in the syntax of `prepare` fails the deploy, but leaves a node in which it can be found. */
async function failureOfPrepare({ bench }: FolderTrying): Promise<LabError | null> {
  try {
    await bench.deploy(unformed);
    return null;
  } catch (error) {
    if (error instanceof LabError && error.code === 'command/failed') return error;
    throw error;
  }
}

const validSyntax = 'valid bash';

/** Whether a test has failed because bash cannot read a script. */
export const hasMistakes = ({ cases }: TestReport): boolean =>
  cases.some(({ checks }) => checks.some(({ claimed }) => claimed === validSyntax));

async function mistakesIn(lab: TestedLab, script: RecipeScript, lineOf: LineOf) {
  const call = { text: 'bash -n -c "$script"', user: null, kind: 'node', values: { script: script.text } } as const;
  const { exitCode, stderr } = await lab.run(lab.view.nodes[0]?.name ?? '', call, parseTimeout);
  if (exitCode === 0) return [];
  // E.g. "bash: -c: line 3: syntax error near unexpected token `fi'" (bash 5.2).
  const [, line = '1', message = `exit code ${exitCode}`] = /line (\d+): (?!warning)(.*)/.exec(stderr) ?? [];
  const where = `recipe.yaml:${lineOf(script, Number(line))}`;
  return [checkOf(script.title, validSyntax, `${where}: ${lastLines(message).join(' ')}`)];
}
