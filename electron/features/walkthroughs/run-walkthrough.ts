import { LabError } from '../../../shared/errors.ts';
import type { BackendClient } from '../../../shared/rpc/client.ts';
import type { CommandBlock, Walkthrough, WalkthroughStep } from '../../../shared/walkthrough/walkthrough.ts';
import { bindServices } from '../../core/labs/bind-services.ts';
import { LabBinding } from '../../core/labs/lab-binding.ts';
import type { Engine } from '../../engines/engine.ts';
import { LabShell } from './session/lab-shell.ts';
import { playTask, type TaskResult } from './session/play-task.ts';
import { StepNodes } from './session/step-nodes.ts';
import { groupIntoTasks } from './tasks.ts';
import { waitForRun } from '../../lib/rpc/wait-for-run.ts';

/** A defect of a walkthrough that only shows when it is run on a real lab, with its line in the file. */
export interface WalkthroughDefect {
  readonly line: number;
  readonly message: string;
}

/** The result of running one step of a walkthrough. */
export interface StepReport {
  /** The step's title. */
  readonly step: string;
  /** The number of commands in the step. */
  readonly commands: number;
  /** The number of checks in the step. */
  readonly checks: number;
  readonly seconds: number;
  /** The defects that the step revealed. */
  readonly faults: readonly WalkthroughDefect[];
}

export interface RunWalkthroughOptions {
  readonly client: Pick<BackendClient, 'call' | 'subscribe'>;
  readonly engine: Pick<Engine, 'exec' | 'list'>;
  readonly signal: AbortSignal;
  /** The name of the new lab. By default, an unused name is chosen. */
  readonly lab?: string;
  /** Whether to keep the lab at the end instead of destroying it. */
  readonly keepsLab?: boolean;
  /** Called with a line about the current activity, e.g. `node-1$ microovn cluster list`. */
  readonly onProgress: (line: string) => void;
  readonly onStep: (report: StepReport) => void;
}

/**
 * Tests a walkthrough by running all its commands, solutions and checks on a new lab. A step consists of tasks:
 * commands, and the checks that they fulfil. Each check must be unmet before the commands of its task, and met after
 * them. The test stops after the first step with a defect, because later steps depend on that step. By default, the lab
 * is destroyed at the end.
 * @throws LabError if the lab cannot be deployed, or 'cancelled'
 */
export async function runWalkthrough(
  walkthrough: Walkthrough,
  givenOptions: RunWalkthroughOptions,
): Promise<readonly StepReport[]> {
  const { runId, lab, labId } = await givenOptions.client.call('lab.deploy', {
    ...walkthrough.needs,
    ...(givenOptions.lab === undefined ? {} : { name: givenOptions.lab }),
  });
  const options = bindServices(givenOptions, new LabBinding(lab, labId));
  const { client, engine, signal, onProgress } = options;
  try {
    onProgress(`deploying ${lab}`);
    await waitForRun(client, runId, signal);
    const shell = new LabShell(lab, { client, engine });
    const reports: StepReport[] = [];
    const nodeVariables = new StepNodes({ client, lab }, walkthrough);
    for (const [index, originalStep] of walkthrough.steps.entries()) {
      // Replace variables such as `$leader` in this step by the nodes that they stand for now.
      await nodeVariables.resolve(index, signal);
      const report = await runStep(nodeVariables.walkthrough.steps[index] ?? originalStep, shell, options);
      reports.push(report);
      options.onStep(report);
      if (report.faults.length > 0) break;
    }
    return reports;
  } finally {
    if (options.keepsLab !== true) await destroyLab(client, lab, onProgress);
  }
}

/** Runs the tasks of one step in order, until one has a defect, and returns the step's report. */
async function runStep(step: WalkthroughStep, shell: LabShell, options: RunWalkthroughOptions): Promise<StepReport> {
  const { client, signal, onProgress } = options;
  const startedAt = performance.now();
  const tasks = groupIntoTasks(step.blocks);
  const defects: WalkthroughDefect[] = [];
  const run = (command: CommandBlock) => {
    onProgress(`${command.node ?? ''}$ ${shell.maskSecrets(shell.substituteVariables(command))}`);
    return shell.run(command, signal);
  };
  for (const task of tasks) {
    const result = await playTask(task, { shell, client, signal, runCommand: run });
    defects.push(...listDefects(result));
    if (defects.length > 0) break;
  }
  return {
    step: step.title,
    commands: tasks.flatMap(({ commands }) => commands).length,
    checks: tasks.flatMap(({ checks }) => checks).length,
    seconds: Math.round((performance.now() - startedAt) / 100) / 10,
    faults: defects,
  };
}

/**
 * Lists the defects that a task revealed: commands that did not end as the walkthrough expects, and checks that were
 * met too early or never.
 */
function listDefects({ failedCommands, checkViolations }: TaskResult): readonly WalkthroughDefect[] {
  return [
    ...failedCommands.map(({ command, result }) => ({
      line: command.line,
      message: result.succeeded
        ? `\`${result.commandLine}\` was meant to fail, but succeeded.`
        : `\`${result.commandLine}\` failed: ${result.output || result.failureReason}`,
    })),
    ...checkViolations.map(({ kind, check, view }) => ({
      line: check.line,
      message:
        kind === 'too-early'
          ? `This check was done before its command ran: ${check.condition}.`
          : `This check stayed open: ${check.condition}. ${view.message}`,
    })),
  ];
}

/** Destroys the lab. This is cleanup, so Ctrl-C does not cancel it. */
async function destroyLab(
  client: RunWalkthroughOptions['client'],
  lab: string,
  onProgress: (line: string) => void,
): Promise<void> {
  onProgress(`removing ${lab}`);
  try {
    const { runId } = await client.call('lab.destroy', { lab });
    await waitForRun(client, runId, new AbortController().signal);
  } catch (error) {
    // An unknown lab is no error: a cancelled deployment has already removed it, or another lab has its name.
    if (!(error instanceof LabError) || error.code !== 'input/unknown') throw error;
  }
}
