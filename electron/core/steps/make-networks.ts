import { LabError } from '../../../shared/errors.ts';
import { withOwnerLabels } from '../../engines/owner.ts';
import type { StepRecord } from './execution-record.ts';
import type { ExecutionContext } from './execution.ts';
import { createAndRecord } from './create-and-record.ts';
import type { StepOf } from './step.ts';
import { skipCommand, trackCommand } from './track.ts';

/**
 * Runs a step of the kind `networks`: creates the missing networks one after the other. If two processes deploy a lab
 * of the same name at the same time, the one that creates the first network continues, and the other fails.
 */
export async function runNetworksStep(
  step: StepOf<'networks'>,
  record: StepRecord,
  execution: ExecutionContext,
): Promise<void> {
  for (const [index, planned] of step.networks.entries()) {
    // The label that names this user is added here, not in the plan, because the plan can be exported as a script for
    // other people.
    const network = { ...planned, labels: withOwnerLabels(planned.labels) };
    const command = record.commands[index];
    execution.signal.throwIfAborted();
    if (execution.networkNames.has(network.name)) await skipCommand(command);
    else {
      await trackCommand(command, execution, () =>
        createAndRecord(record, network.name, execution, (signal) =>
          execution.engine.networks.create(network, signal),
        ).catch((error: unknown) => rethrowWithConflictExplained(error, network.name, execution)),
      );
    }
  }
}

/**
 * Rethrows an error. A name conflict is replaced by an error that says whether the existing network belongs to a lab of
 * the same name or to something else.
 */
async function rethrowWithConflictExplained(error: unknown, name: string, execution: ExecutionContext): Promise<never> {
  if (!(error instanceof LabError) || error.code !== 'engine/conflict') throw error;
  const { networks } = await execution.engine.list(execution.lab);
  const options = { cause: error, field: 'name', ...(error.detail === undefined ? {} : { detail: error.detail }) };
  const belongsToLab = networks.some((network) => network.name === name);
  if (belongsToLab) throw new LabError('input/taken', `A lab named ${execution.lab} already exists.`, options);
  throw new LabError('engine/conflict', `A network named ${name} already exists, but does not belong to Quorate.`, {
    ...options,
    fix: 'Choose another name for the lab.',
  });
}
