import { LabError } from '../../../../../shared/errors.ts';
import { listRecipeScripts, type RecipeScript } from '../../../../core/recipe-folders/format/recipe-scripts.ts';
import { buildCheck, type FolderCase, type FolderCaseContext } from '../case.ts';
import type { TestedLab } from '../../scripted/tested-lab.ts';
import { type TestReport } from '../report.ts';
import { getLastOutputLines } from '../../scripted/last-lines.ts';

/** Maps a line of a script to its line in `recipe.yaml`. Both count from 1. */
export type ScriptLineMapper = (script: RecipeScript, line: number) => number;

/** The timeout for `bash -n`. */
const parseTimeoutMs = 10_000;

/** The size and settings of a lab with one node on which `prepare` has run, but not `bootstrap`. */
export const unformedShape = { nodes: 1, settings: { form: false } } as const;

/**
 * Returns the recipe-test case that checks the syntax of each script with the image's own bash. All other validation
 * errors were found when the file was read.
 */
export const fileCases = (mapScriptLine: ScriptLineMapper): readonly FolderCase[] => [
  {
    id: 'file/scripts',
    title: 'The image builds, and its bash can read every script',
    isInQuickRun: true,
    run: async (context) => {
      const deployError = await tryDeployUnformed(context);
      const lab = await context.labFixture.open();
      const scripts = listRecipeScripts(context.recipe);
      const syntaxErrors = [];
      for (const script of scripts) syntaxErrors.push(...(await findSyntaxErrors(lab, script, mapScriptLine)));
      for (const syntaxError of syntaxErrors) context.reportCheck(syntaxError);
      if (syntaxErrors.length > 0) return;
      context.reportCheck(buildCheck(`bash -n, ${scripts.length} scripts`, 'no syntax error', /* failure */ null));
      if (deployError !== null) throw deployError;
    },
  },
];

/**
 * Deploys a one-node lab, and returns the error if a command fails. A syntax error in `prepare` fails the deploy, but
 * the node remains, so the scripts can still be checked in it.
 */
async function tryDeployUnformed({ labFixture }: FolderCaseContext): Promise<LabError | null> {
  try {
    await labFixture.deploy(unformedShape);
    return null;
  } catch (error) {
    if (error instanceof LabError && error.code === 'command/failed') return error;
    throw error;
  }
}

/** What a failed syntax check says was expected. {@link hasScriptSyntaxErrors} recognises such a check by this text. */
const validSyntaxClaim = 'valid bash';

/** Whether a test failed because bash cannot parse a script. */
export const hasScriptSyntaxErrors = ({ cases }: TestReport): boolean =>
  cases.some(({ checks }) => checks.some(({ claimed }) => claimed === validSyntaxClaim));

/**
 * Parses a script with `bash -n` in the lab's node. Returns a failed check for its first syntax error, or no checks.
 */
async function findSyntaxErrors(lab: TestedLab, script: RecipeScript, mapScriptLine: ScriptLineMapper) {
  const scriptCall = {
    text: 'bash -n -c "$script"',
    user: null,
    variableScope: 'node',
    extraVariables: { script: script.text },
  } as const;
  const { exitCode, stderr } = await lab.runScript(lab.view.nodes[0]?.name ?? '', scriptCall, parseTimeoutMs);
  if (exitCode === 0) return [];
  // E.g. "bash: -c: line 3: syntax error near unexpected token `fi'" (bash 5.2).
  const [, line = '1', message = `exit code ${exitCode}`] = /line (\d+): (?!warning)(.*)/.exec(stderr) ?? [];
  const location = `recipe.yaml:${mapScriptLine(script, Number(line))}`;
  return [buildCheck(script.title, validSyntaxClaim, `${location}: ${getLastOutputLines(message).join(' ')}`)];
}
