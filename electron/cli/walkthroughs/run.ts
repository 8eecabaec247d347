import { basename, dirname, resolve } from 'node:path';
import { plural } from '../../../shared/text/sentences.ts';
import { listRequestedLabs } from '../../../shared/walkthrough/rights.ts';
import { formatValidationProblems } from '../../features/walkthroughs/parsing/problems.ts';
import { listAuthorHints, readWalkthrough } from '../../features/walkthroughs/parsing/read-walkthrough.ts';
import { runWalkthrough, type StepReport } from '../../features/walkthroughs/run-walkthrough.ts';
import {
  isUserWalkthroughPath,
  resolveWalkthroughPath,
  readWalkthroughText,
} from '../../features/walkthroughs/storage/shipped.ts';
import { listRunnableCommands } from '../../features/walkthroughs/storage/walkthrough-files.ts';
import { requireEngine, printNote, printResult, type CliContext } from '../cli.ts';
import { approveLabs, requireWalkthroughConsent } from './consent.ts';
import { withBaseDirectory } from '../../core/recipes/catalogue.ts';
import { findNeededRecipe } from '../../features/walkthroughs/needed-recipe.ts';
import type { ApprovalOptions } from '../recipes/approve.ts';

/** The options of `quorate walkthrough run`. */
export interface WalkthroughRunOptions extends ApprovalOptions {
  /** The name of the new lab. */
  readonly name?: string;
  /** Leaves the lab in place afterwards. */
  readonly keep?: true;
}

/**
 * Runs `quorate walkthrough run`: executes a walkthrough on a new lab, and prints a line for each step. Returns the
 * exit code: 1 if a command or check did not behave as expected, 2 if the file is invalid.
 */
export async function runWalkthroughFile(
  cli: CliContext,
  nameOrPath: string,
  options: WalkthroughRunOptions,
): Promise<number> {
  const path = await resolveWalkthroughPath(nameOrPath);
  const fileName = basename(path);
  const recipes = withBaseDirectory(cli.recipes, resolve(dirname(path)));
  const { walkthrough, problems, warnings } = readWalkthrough(await readWalkthroughText(path), recipes);
  if (walkthrough === null) {
    printResult(cli, 'walkthrough-mistakes', { file: path, problems, warnings }, () =>
      formatValidationProblems(fileName, problems, warnings),
    );
    return 2;
  }
  for (const line of formatValidationProblems(fileName, [], warnings)) printNote(cli, line);
  for (const line of listAuthorHints(walkthrough)) printNote(cli, `${fileName}: ${line}`);
  const labs = listRequestedLabs(walkthrough, (needs) => findNeededRecipe(recipes, needs));
  if (isUserWalkthroughPath(nameOrPath))
    await requireWalkthroughConsent(
      cli,
      { labs, commands: listRunnableCommands(walkthrough) },
      /* question */ null,
      options,
    );
  await requireEngine(cli);
  await approveLabs(cli, labs, options);
  const stepReports = await runWalkthrough(walkthrough, {
    client: cli.client,
    engine: cli.engine,
    signal: cli.signal,
    keepsLab: options.keep === true,
    ...(options.name === undefined ? {} : { lab: options.name }),
    onProgress: (line) => printNote(cli, `  ${line}`),
    onStep: (report) => {
      if (!cli.json) cli.write(`${formatStepReport(fileName, report).join('\n')}\n`);
    },
  });
  if (cli.json) printResult(cli, 'walkthrough-run', { file: path, steps: stepReports }, () => []);
  const hasFailedStep = stepReports.some(({ faults: failures }) => failures.length > 0);
  return hasFailedStep ? 1 : 0;
}

function formatStepReport(fileName: string, report: StepReport): readonly string[] {
  const { step, commands: commandCount, checks: checkCount, seconds, faults: failures } = report;
  const mark = failures.length === 0 ? '✓' : '✗';
  return [
    `${mark} ${step}: ${commandCount} ${plural(commandCount, 'command', 'commands')}, ${checkCount} ${plural(checkCount, 'check', 'checks')}, ${seconds.toFixed(1)} s`,
    ...failures.map(({ line, message }) => `${fileName}:${line}: ${message}`),
  ];
}
