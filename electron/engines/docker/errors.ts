import { LabError } from '../../../shared/errors.ts';

/** A response whose HTTP status is not a success. */
export class EngineHttpError extends Error {
  /** @param body e.g. `{"message":"Conflict. …"}` */
  constructor(
    readonly status: number,
    body: string,
  ) {
    super(parseErrorMessage(body));
  }
}

/** The error for a request that timed out. */
export class EngineTimeoutError extends LabError {
  /** @param purpose what the request does, e.g. `start the node` */
  constructor(purpose: string, timeoutMs: number) {
    super('engine/unreachable', `The container engine did not respond within ${timeoutMs / 1000} s (${purpose}).`, {
      reason: 'engine-timeout',
    });
  }
}

const notRunningPattern =
  /is not running|is paused|not running|container state improper|can only create exec sessions/i;
const subnetTakenPattern = /pool overlaps|subnet .*(already|is) (being )?used|overlaps with other/i;

/**
 * Converts the error of a Docker API request into a LabError, with the engine's own message as `detail`.
 * @param purpose what the request does, e.g. `start the node`
 * @param subnet named in the message if the subnet is already in use
 */
export function toEngineError(thrown: unknown, purpose: string, subnet?: string): LabError {
  if (thrown instanceof LabError) return thrown;
  const error: NodeJS.ErrnoException = thrown instanceof Error ? thrown : new Error(String(thrown));
  const detail = error.message;
  const options = { cause: thrown, detail };
  if (!(error instanceof EngineHttpError)) {
    const { code } = error;
    if (code === 'EACCES' || code === 'EPERM') {
      return new LabError('engine/denied', 'You do not have permission to use the container engine.', options);
    }
    return new LabError('engine/unreachable', `The container engine is not responding (${code ?? detail}).`, options);
  }
  const { status } = error;
  if (subnetTakenPattern.test(detail)) {
    const name = subnet === undefined ? 'The subnet' : `Subnet ${subnet}`;
    const message = `${name} is already used by another network. Nothing was created.`;
    return new LabError('engine/subnet-taken', message, options);
  }
  if (status === 404 && /image/i.test(detail)) {
    return new LabError('image/unavailable', `Image not found: ${detail}`, options);
  }
  if (status === 404) return new LabError('engine/not-found', `The engine could not ${purpose}: ${detail}`, options);
  if (notRunningPattern.test(detail)) {
    const state = /paused/i.test(detail) ? 'The node is paused' : 'The node is not running';
    return new LabError('node/not-running', `${state}: the engine could not ${purpose}.`, options);
  }
  if (status === 409 || /already in use|already exists/i.test(detail)) {
    return new LabError('engine/conflict', `The engine could not ${purpose}: ${detail}`, options);
  }
  return new LabError('engine/refused', `The engine could not ${purpose}: ${detail}`, options);
}

function parseErrorMessage(body: string): string {
  try {
    const parsed: unknown = JSON.parse(body);
    if (typeof parsed === 'object' && parsed !== null && 'message' in parsed && typeof parsed.message === 'string')
      return parsed.message.trim();
  } catch {
    // Old engines, and proxies in front of an engine, respond in plain text.
  }
  return body.trim();
}
