import type { Impairment } from '../../../../../shared/model/replica.ts';
import { adviseUnknownCause } from '../../../../core/recipes/causes.ts';
import type { LoggedError } from './server-log.ts';

/** Matches the reasons for which an intact file cannot be opened: a lock, or a failed system call (ovsdb/log.c). */
const intactFilePattern = /failed to lock|(?:open|create|stat|fdopen) failed \(/;

/**
 * Returns the impairment of a server that cannot open its database. Its `cause` is always `damaged`. Replacing the node
 * is advised if the file is missing, or if the server rejects its contents for whatever reason.
 * @param databaseName the database's short name
 */
export function diagnoseStartFailure(node: string, databaseName: string, { reason, quote }: LoggedError): Impairment {
  const message = `${databaseName} does not start on ${node}`;
  const isMissing = /open failed \(No such file/.test(reason);
  if (!isMissing && intactFilePattern.test(reason))
    return { cause: 'damaged', message, ...adviseUnknownCause(), quote };
  const state = /left the cluster/.test(reason) ? 'from a server that has left the cluster' : 'damaged';
  return {
    cause: 'damaged',
    message: `${message}, because its file is ${isMissing ? 'missing' : state}`,
    fix: `Replace ${node}.`,
    remedies: [{ do: 'replace-member', node }],
    quote,
  };
}
