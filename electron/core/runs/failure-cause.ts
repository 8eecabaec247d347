import { LabError, toWireError, type ErrorCode } from '../../../shared/errors.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import { isInformationalWarning } from '../../../shared/verdict/health.ts';
import { tryRead } from '../../lib/try-read.ts';
import type { StepRecord } from '../steps/execution-record.ts';

const timeoutCodes: readonly ErrorCode[] = ['step/timeout', 'command/timeout'];

/**
 * Adds the likely cause to the error of a failed step, because a timeout or a failed command alone often names none.
 * The cause is a warning that is about a node of the step, and that quotes an error or a log line.
 * @param readWarnings returns the lab's current warnings, including those about nodes that are not set up yet
 */
export async function addFailureCause(
  error: LabError,
  steps: readonly StepRecord[],
  readWarnings: () => Promise<readonly Warning[]>,
): Promise<LabError> {
  const isTimeout = timeoutCodes.includes(error.code);
  // An error with a fix needs no cause added, since the recipe has already recognised it.
  const needsCause = (isTimeout || error.code === 'command/failed') && error.fix === undefined;
  if (!needsCause) return error;
  const failedStep = steps.find(({ state }) => state === 'failed');
  // The error message may be the only place that names the node, e.g. for a wait on the whole lab, or if the node is
  // only an argument of the failed command.
  const wordsInMessage = error.message.split(/[^\w-]+/);
  const isInvolved = (node: string) =>
    (failedStep !== undefined && concernsNode(failedStep, node)) || wordsInMessage.includes(node);
  // If the lab cannot be observed, report the step's own error.
  const warnings = (await tryRead(readWarnings())) ?? [];
  const causeWarning = warnings.find(
    (warning) =>
      warning.quote !== undefined && !isInformationalWarning(warning) && isInvolved(warning.node ?? warning.quote.node),
  );
  if (causeWarning?.quote === undefined || error.message.includes(causeWarning.quote.text)) return error;
  const causeText = `${causeWarning.message} ${causeWarning.quote.log === undefined ? 'The error' : 'Its log'}: ${causeWarning.quote.text}`;
  const { detail = '', ...otherFields } = toWireError(error);
  // The message of a timeout says little. So the cause becomes the message, and the original message moves to the
  // details.
  return isTimeout
    ? new LabError(error.code, causeText, {
        ...otherFields,
        cause: error,
        detail: `${error.message}\n${detail}`.trimEnd(),
      })
    : new LabError(error.code, `${error.message} ${causeText}`, { ...toWireError(error), cause: error });
}

/**
 * Whether a step is about a node: the step names the node, its id contains the node (e.g. `join:node-2`), or one of its
 * commands failed there.
 */
function concernsNode({ step, commands }: StepRecord, node: string): boolean {
  if (step.node === node || step.id.split(':').includes(node)) return true;
  // Ignore the commands of a wait step, since they only run in an exported script.
  return (
    step.kind !== 'wait' && commands.some(({ on: commandNode, state }) => commandNode === node && state === 'failed')
  );
}
