/* oxlint-disable quorate/own-words -- the messages are those of Incus */
import { LabError, type ErrorCode } from '../../../shared/errors.ts';

/**
 * Maps patterns in Incus error messages to error codes, since most of its errors have the uninformative HTTP status 400
 * or 500. The first match wins.
 */
const codesByPattern: readonly (readonly [RegExp, ErrorCode])[] = [
  [/is not running|is frozen|not running|qemu\.monitor/i, 'node/not-running'],
  [/already exists|already in use|UNIQUE constraint/i, 'engine/conflict'],
  [/not found|doesn't exist/i, 'engine/not-found'],
  // Errors that one cluster member reports about another.
  [
    /(failed to connect|unable to connect|connection refused|no route to host|i\/o timeout|is down|currently offline)/i,
    'engine/unreachable',
  ],
];

/** The commands that fix errors caused by a project's restrictions or by a missing tool. */
const fixesByPattern: readonly (readonly [RegExp, string])[] = [
  [/doesn't allow cluster member targeting/i, 'incus project set PROJECT restricted.cluster.target=allow'],
  [/nesting is forbidden/i, 'incus project set PROJECT restricted.containers.nesting=allow'],
  [/number of instances of type "virtual-machine"/i, 'incus project set PROJECT limits.virtual-machines=NUMBER'],
  [/Neither mkisofs nor genisoimage/i, 'apt-get install genisoimage'],
  [/Reached maximum number of instances/i, 'incus project set PROJECT limits.instances=NUMBER'],
  [/Reached maximum aggregate value .* for "limits\.memory"/i, 'incus project set PROJECT limits.memory=SIZE'],
];

/**
 * Converts an error response of Incus into a LabError.
 * @param purpose what the request does, e.g. `start the node`
 */
export function toIncusError(status: number, message: string, purpose: string, project: string): LabError {
  const codesByStatus: Readonly<Record<number, ErrorCode>> = { 404: 'engine/not-found', 409: 'engine/conflict' };
  const code =
    codesByStatus[status] ?? codesByPattern.find(([pattern]) => pattern.test(message))?.[1] ?? 'engine/refused';
  const fixCommand = fixesByPattern.find(([pattern]) => pattern.test(message))?.[1].replace('PROJECT', project);
  return new LabError(code, `Incus could not ${purpose}: ${message}`, {
    detail: message,
    ...(fixCommand === undefined ? {} : { fix: `An administrator of the cluster can change this: \`${fixCommand}\`` }),
  });
}

/** Converts a connection failure into a LabError. */
export function toIncusConnectionError(thrown: unknown, purpose: string): LabError {
  if (thrown instanceof LabError) return thrown;
  const error = thrown instanceof Error ? thrown : new Error(String(thrown));
  const reason = (error as NodeJS.ErrnoException).code ?? error.message;
  // The messages of OpenSSL name its own source files, and say nothing to a user.
  if (reason === 'ERR_SSL_WRONG_VERSION_NUMBER' || reason === 'ERR_SSL_PACKET_LENGTH_TOO_LONG')
    return new LabError('engine/unreachable', "The server at the Incus cluster's address does not use TLS.", {
      cause: error,
      fix: 'Check that the address and the port are those of Incus. An administrator can see them with `incus config get core.https_address`.',
    });
  const isTlsError = reason.startsWith('ERR_SSL_');
  return new LabError('engine/unreachable', `The Incus cluster does not respond (${reason}).`, {
    cause: error,
    detail: `${purpose}: ${isTlsError ? 'the TLS connection failed' : error.message}`,
  });
}
