import { LabError, toWireError, type ErrorCode } from '../../../shared/errors.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import { isHint } from '../../../shared/verdict/health.ts';
import type { StepRecord } from '../steps/execution-record.ts';

const timeouts: readonly ErrorCode[] = ['step/timeout', 'command/timeout'];

/**
 * The error of a failed step, together with what the lab's observers know about the node that it is about. A timeout
 * alone names no cause.
 * @param observe gives the warnings of the lab now, also those about nodes that are not set up yet
 */
export async function withCause(
  error: LabError,
  steps: readonly StepRecord[],
  observe: () => Promise<readonly Warning[]>,
): Promise<LabError> {
  const isTimeout = timeouts.includes(error.code);
  // A recipe that has advice has recognised the cause itself.
  if ((!isTimeout && error.code !== 'command/failed') || error.fix !== undefined) return error;
  const failed = steps.find(({ state }) => state === 'failed');
  // A wait for the whole lab only names the missing node in its last observation, and a command in its arguments.
  const mentioned = error.message.split(/[^\w-]+/);
  const isInvolved = (node: string) => (failed !== undefined && isAbout(failed, node)) || mentioned.includes(node);
  const warnings = await observe().catch((thrown: unknown) => {
    // The step's own error matters more.
    if (thrown instanceof LabError) return [];
    throw thrown;
  });
  const cause = warnings.find(
    (one) => one.quote !== undefined && !isHint(one) && isInvolved(one.node ?? one.quote.node),
  );
  if (cause?.quote === undefined || error.message.includes(cause.quote.text)) return error;
  const said = `${cause.message} ${cause.quote.log === undefined ? 'The error' : 'Its log'}: ${cause.quote.text}`;
  const { detail = '', ...rest } = toWireError(error);
  return isTimeout
    ? new LabError(error.code, said, { ...rest, cause: error, detail: `${error.message}\n${detail}`.trimEnd() })
    : new LabError(error.code, `${error.message} ${said}`, { ...toWireError(error), cause: error });
}

function isAbout({ step, commands }: StepRecord, node: string): boolean {
  if (step.node === node || step.id.split(':').includes(node)) return true;
  // The commands of a wait only run in an exported script.
  return step.kind !== 'wait' && commands.some(({ on, state }) => on === node && state === 'failed');
}
