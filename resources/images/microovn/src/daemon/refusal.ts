/** The error for a request that the MicroOVN daemon refuses, with MicroOVN's message. It is sent as an `ApiError`. */
export class DaemonApiError extends Error {
  override readonly name = 'Refusal';

  /** @param status HTTP status, see `ApiError.code` */
  constructor(
    readonly status: number,
    message: string,
  ) {
    super(message);
  }
}

/** Creates the error with which a member responds after it was removed by force and has come back. */
export function createForciblyRemovedError(name: string): DaemonApiError {
  const reset = `reset it first with "microovn cluster remove ${name}" on ${name} itself`;
  return new DaemonApiError(409, `${name} was removed from the cluster by force. To let it join again, ${reset}`);
}

/** Returns the message of a thrown value. */
export function describeThrownValue(thrown: unknown): string {
  return thrown instanceof Error ? thrown.message : String(thrown);
}
