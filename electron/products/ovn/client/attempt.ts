import { LabError } from '../../../../shared/errors.ts';
import type { Json } from '../../../../shared/ovsdb/session.ts';
import type { Attempt } from '../../../observe/client-probe.ts';
import { askPeer } from './peer-session.ts';
import { resultsOf } from './rows.ts';
import type { Tls } from './test-client.ts';

/** A row that clients may insert. Every chassis may add to `MAC_Binding`, also with role-based access control. */
const probed = {
  nb: { schema: 'OVN_Northbound', table: 'DNS' },
  sb: { schema: 'OVN_Southbound', table: 'MAC_Binding' },
} as const;

export interface OvsdbAttempt {
  readonly database: keyof typeof probed;
  /** The files of the client in its node. Null for plain TCP. */
  readonly tls: Tls | null;
  /** A backup refuses every write, so it is only asked for the empty transaction. */
  readonly isBackup: boolean;
}

/**
 * A transaction with an insert and `abort` (RFC 7047, 5.2.8). The server checks the insert like any other, and then drops it. That reaches
 * neither the Raft log nor the server's own, and a follower does it without its leader.
 * @throws LabError as `ClientProbe.attempt` describes
 */
export async function attemptOvsdb(attempt: Attempt, { database, tls, isBackup }: OvsdbAttempt): Promise<void> {
  const { sockets, address, timeout } = attempt;
  const { schema, table } = probed[database];
  const operations: readonly Json[] = isBackup ? [] : [{ op: 'insert', table, row: {} }, { op: 'abort' }];
  const answer = await askPeer({ sockets, address, tls, timeout, method: 'transact', params: [schema, ...operations] });
  try {
    resultsOf(answer);
  } catch (error) {
    if (!(error instanceof LabError) || error.detail !== 'aborted') throw error;
  }
}
