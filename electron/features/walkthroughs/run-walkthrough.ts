import { LabError } from '../../../shared/errors.ts';
import type { Client } from '../../../shared/rpc/client.ts';
import type { CommandBlock, Walkthrough, WalkthroughStep } from '../../../shared/walkthrough/walkthrough.ts';
import type { Engine } from '../../engines/engine.ts';
import { LabShell } from './session/lab-shell.ts';
import { playTask, type TaskResult } from './session/play-task.ts';
import { StepNodes } from './session/step-nodes.ts';
import { tasksOf } from './tasks.ts';
import { waitForRun } from '../../lib/rpc/wait-for-run.ts';

/** Something that is wrong with a walkthrough and shows only on a real lab. */
export interface RunFault {
  readonly line: number;
  readonly message: string;
}

export interface StepReport {
  readonly step: string;
  readonly commands: number;
  readonly checks: number;
  readonly seconds: number;
  readonly faults: readonly RunFault[];
}

export interface RunOptions {
  readonly client: Pick<Client, 'call' | 'subscribe'>;
  readonly engine: Pick<Engine, 'exec' | 'list'>;
  readonly signal: AbortSignal;
  /** Name of the new lab; the default is a free one. */
  readonly lab?: string;
  /** Keeps the lab at the end. */
  readonly keep?: boolean;
  /** Called with what is being done, e.g. `node-1$ microovn cluster list`. */
  readonly onProgress: (line: string) => void;
  readonly onStep: (report: StepReport) => void;
}

/**
 * Plays a whole walkthrough on a lab of its own: every command, solution and check. Each check must be open before the
 * commands of its task, and done after them. Stops after the first step with a fault, because the next ones depend on
 * it. Removes the lab at the end.
 * @throws LabError if the lab cannot be deployed, 'cancelled'
 */
export async function runWalkthrough(walkthrough: Walkthrough, options: RunOptions): Promise<readonly StepReport[]> {
  const { client, engine, signal, onProgress } = options;
  const { runId, lab } = await client.call('lab.deploy', {
    ...walkthrough.needs,
    ...(options.lab === undefined ? {} : { name: options.lab }),
  });
  try {
    onProgress(`deploying ${lab}`);
    await waitForRun(client, runId, signal);
    const shell = new LabShell(lab, { client, engine });
    const reports: StepReport[] = [];
    const nodes = new StepNodes({ client, lab }, walkthrough);
    for (const [index, written] of walkthrough.steps.entries()) {
      await nodes.find(index, signal);
      const report = await playStep(nodes.walkthrough.steps[index] ?? written, shell, options);
      reports.push(report);
      options.onStep(report);
      if (report.faults.length > 0) break;
    }
    return reports;
  } finally {
    if (options.keep !== true) await destroy(client, lab, onProgress);
  }
}

async function playStep(step: WalkthroughStep, shell: LabShell, options: RunOptions): Promise<StepReport> {
  const { client, signal, onProgress } = options;
  const began = performance.now();
  const tasks = tasksOf(step.blocks);
  const faults: RunFault[] = [];
  const run = (command: CommandBlock) => {
    onProgress(`${command.node ?? ''}$ ${shell.mask(shell.fill(command))}`);
    return shell.run(command, signal);
  };
  for (const task of tasks) {
    const result = await playTask(task, { shell, client, signal, run });
    faults.push(...faultsOf(result));
    if (faults.length > 0) break;
  }
  return {
    step: step.title,
    commands: tasks.flatMap(({ commands }) => commands).length,
    checks: tasks.flatMap(({ checks }) => checks).length,
    seconds: Math.round((performance.now() - began) / 100) / 10,
    faults,
  };
}

function faultsOf({ failed, faults }: TaskResult): readonly RunFault[] {
  return [
    ...failed.map(({ command, result }) => ({
      line: command.line,
      message: result.succeeded
        ? `\`${result.line}\` was meant to fail, but succeeded.`
        : `\`${result.line}\` failed: ${result.output || result.why}`,
    })),
    ...faults.map(({ kind, check, view }) => ({
      line: check.line,
      message:
        kind === 'too-early'
          ? `This check was done before its command ran: ${check.condition}.`
          : `This check stayed open: ${check.condition}. ${view.message}`,
    })),
  ];
}

/** Not cancelled by Ctrl-C, since it cleans up. */
async function destroy(client: RunOptions['client'], lab: string, onProgress: (line: string) => void): Promise<void> {
  onProgress(`removing ${lab}`);
  try {
    const { runId } = await client.call('lab.destroy', { lab });
    await waitForRun(client, runId, new AbortController().signal);
  } catch (error) {
    // The deploy removed it, because it was cancelled.
    if (!(error instanceof LabError) || error.code !== 'input/unknown') throw error;
  }
}
