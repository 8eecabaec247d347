import { parseOptionAmount } from '../../../shared/amounts/parse-amount.ts';
import { LabError } from '../../../shared/errors.ts';
import {
  applicationTimeoutRange,
  parseStopSignal,
  stopSignals,
  type ApplicationRequest,
  type StopSignal,
} from '../../../shared/model/application.ts';
import type { ExperimentSource } from '../../../shared/model/experiment.ts';
import { sanitiseInput } from '../../../shared/text/printable.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import { checkStepsWithoutLab } from '../../features/trials/experiment/file/check-steps.ts';
import { readExperimentSource } from '../../features/trials/experiment/file/sources.ts';
import { combineValidationErrors } from '../../lib/files/validation-errors.ts';
import type { CliContext } from '../cli.ts';
import { resolveExperimentSource } from '../labs/experiment.ts';
import type { ReportOptions } from '../labs/report.ts';
import type { ApprovalOptions } from '../recipes/approve.ts';
import type { DeployInputOptions } from '../labs/deploy-input.ts';

/** The options of `quorate run`. */
export interface RunOptions
  extends
    ReportOptions,
    ApprovalOptions,
    Pick<DeployInputOptions, 'package' | 'layer' | 'config' | 'data' | 'secret' | 'secretFile'> {
  readonly image: string;
  readonly name?: string;
  readonly zone?: string;
  readonly mount: readonly string[];
  /** Each as `NAME=VALUE`, or as `NAME` for the value in this process's environment. */
  readonly env: readonly string[];
  readonly during?: string;
  readonly seed?: string;
  readonly ready?: string;
  readonly timeout?: string;
  /** The default, which released scripts name. */
  readonly allFaults?: true;
  readonly allowMissedFaults?: true;
  readonly stopSignal?: string;
  readonly force?: true;
  /** The values of `--set`, for a temporary lab. */
  readonly set: readonly string[];
  /** False after `--no-input`. */
  readonly input: boolean;
}

/**
 * Converts the arguments of `quorate run` into the application's request and the experiment, which is null without
 * `--during`. The experiment is checked as far as possible without a lab.
 * @throws LabError 'input/*'
 */
export async function readRunOptions(
  cli: CliContext,
  command: readonly string[],
  options: RunOptions,
  isLabTemporary: boolean,
): Promise<{ readonly request: ApplicationRequest; readonly source: ExperimentSource | null }> {
  const { image, name, zone, ready, during, seed, timeout, allFaults, allowMissedFaults, stopSignal, html, force } =
    options;
  const experimentOptions = {
    ready,
    'all-faults': allFaults,
    'allow-missed-faults': allowMissedFaults,
    'stop-signal': stopSignal,
    html,
    force,
  };
  const [optionWithoutExperiment] = Object.entries(experimentOptions).find(([, value]) => value !== undefined) ?? [];
  if (during === undefined && seed === undefined && optionWithoutExperiment !== undefined)
    throw new LabError('input/invalid', `--${optionWithoutExperiment} needs --during.`, {
      field: optionWithoutExperiment,
      fix: '`quorate experiment` lists the built-in experiments.',
    });
  if (allFaults && allowMissedFaults)
    throw new LabError('input/invalid', '--all-faults and --allow-missed-faults contradict each other.', {
      field: 'allow-missed-faults',
      fix: 'Leave one of them out.',
    });
  const field = (['set', 'package', 'layer', 'config', 'data', 'secret', 'secretFile'] as const).find(
    (key) => (options[key]?.length ?? 0) > 0,
  );
  if (!isLabTemporary && field !== undefined)
    throw new LabError(
      'input/invalid',
      `--${field.replace('File', '-file')} needs a lab file, because an existing lab keeps its settings.`,
      {
        field,
      },
    );
  const request = {
    image,
    command,
    mounts: options.mount,
    variables: options.env.map(completeVariable),
    ...(name !== undefined && { name }),
    ...(zone !== undefined && { zone }),
    ...(ready !== undefined && { ready }),
    ...(timeout !== undefined && { timeoutSeconds: parseOptionAmount('timeout', timeout, applicationTimeoutRange) }),
    ...(allowMissedFaults && { allowsMissedFaults: allowMissedFaults }),
    ...(stopSignal !== undefined && { stopSignal: requireStopSignal(stopSignal) }),
  };
  const source = await resolveExperimentSource(during, seed);
  if (source !== null) await checkExperiment(cli, source);
  return { request, source };
}

function requireStopSignal(typed: string): StopSignal {
  const signal = parseStopSignal(typed);
  if (signal !== null) return signal;
  throw new LabError('input/invalid', `"${sanitiseInput(typed)}" is not a signal that asks an application to exit.`, {
    field: 'stop-signal',
    fix: `Use ${formatList(stopSignals, 'or')}.`,
  });
}

/** Adds the value from this process's environment to a name, which keeps a secret off the command line. */
function completeVariable(text: string): string {
  if (!/^[A-Za-z_][\w.-]*$/.test(text)) return text;
  const value = process.env[text];
  if (value !== undefined) return `${text}=${value}`;
  throw new LabError('input/unknown', `The variable ${text} is not set.`, {
    field: 'env',
    fix: `Export it in your shell, or write \`--env ${text}=VALUE\`.`,
  });
}

async function checkExperiment({ recipes }: CliContext, source: ExperimentSource): Promise<void> {
  const { experiment, errors, fileName } = await readExperimentSource(source);
  const steps = 'steps' in experiment.schedule ? experiment.schedule.steps : [];
  const allErrors = [...errors, ...checkStepsWithoutLab(steps, recipes.values())];
  if (allErrors.length > 0) throw combineValidationErrors(allErrors, fileName);
}
