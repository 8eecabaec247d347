import { basename, dirname, resolve } from 'node:path';
import { plural } from '../../../shared/text/sentences.ts';
import { askedLabs } from '../../../shared/walkthrough/rights.ts';
import { problemLines } from '../../features/walkthroughs/parsing/problems.ts';
import { notesOn, readWalkthrough } from '../../features/walkthroughs/parsing/read-walkthrough.ts';
import { runWalkthrough, type StepReport } from '../../features/walkthroughs/run-walkthrough.ts';
import { isFile, pathOf, textOf } from '../../features/walkthroughs/storage/shipped.ts';
import { commandsIn } from '../../features/walkthroughs/storage/walkthrough-files.ts';
import { needEngine, note, print, type Cli } from '../cli.ts';
import { approveRecipes, consentToFile } from './consent.ts';
import { beside } from '../../core/recipes/catalogue.ts';
import { neededRecipe } from '../../features/walkthroughs/needed-recipe.ts';
import type { ApprovalOptions } from '../recipes/approve.ts';

/** The options of `quorate walkthrough run`. */
export interface RunOptions extends ApprovalOptions {
  readonly name?: string;
  readonly keep?: true;
}

/**
 * Runs `quorate walkthrough run`: executes a walkthrough on a new lab, and prints a line for each step. Returns the
 * exit code: 1 if a command or check did not behave as expected, 2 if the file is invalid.
 */
export async function runWalkthroughFile(cli: Cli, name: string, options: RunOptions): Promise<number> {
  const path = await pathOf(name);
  const file = basename(path);
  const recipes = beside(cli.recipes, resolve(dirname(path)));
  const { walkthrough, problems, warnings } = readWalkthrough(await textOf(path), recipes);
  if (walkthrough === null) {
    print(cli, 'walkthrough-mistakes', { file: path, problems, warnings }, () =>
      problemLines(file, problems, warnings),
    );
    return 2;
  }
  for (const line of problemLines(file, [], warnings)) note(cli, line);
  for (const line of notesOn(walkthrough)) note(cli, `${file}: ${line}`);
  const labs = askedLabs(walkthrough, (needs) => neededRecipe(recipes, needs));
  if (isFile(name)) await consentToFile(cli, { labs, commands: commandsIn(walkthrough) }, null, options);
  await needEngine(cli);
  await approveRecipes(cli, labs, options);
  const steps = await runWalkthrough(walkthrough, {
    client: cli.client,
    engine: cli.engine,
    signal: cli.signal,
    keep: options.keep === true,
    ...(options.name === undefined ? {} : { lab: options.name }),
    onProgress: (line) => note(cli, `  ${line}`),
    onStep: (report) => {
      if (!cli.json) cli.write(`${formatStepReport(file, report).join('\n')}\n`);
    },
  });
  if (cli.json) print(cli, 'walkthrough-run', { file: path, steps }, () => []);
  return steps.some(({ faults }) => faults.length > 0) ? 1 : 0;
}

function formatStepReport(file: string, { step, commands, checks, seconds, faults }: StepReport): readonly string[] {
  const mark = faults.length === 0 ? '✓' : '✗';
  return [
    `${mark} ${step}: ${commands} ${plural(commands, 'command', 'commands')}, ${checks} ${plural(checks, 'check', 'checks')}, ${seconds.toFixed(1)} s`,
    ...faults.map(({ line, message }) => `${file}:${line}: ${message}`),
  ];
}
