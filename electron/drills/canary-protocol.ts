import type { Millis } from '../../shared/model/lab.ts';
import type { Json } from '../../shared/ovsdb/session.ts';
import { CanaryLink, type Answer, type Remote } from '../products/ovn/client/connection.ts';
import * as ovsdbRows from '../products/ovn/client/rows.ts';
import type { TimedStream } from '../products/ovn/client/timed-stream.ts';

/** One connection of the canary to a server. */
export interface Connection {
  readonly remote: Remote;
  /** Whether the server has responded and is still connected. */
  readonly open: boolean;
  readonly ended: boolean;
  /** When the connection ended. */
  readonly endedAt: Millis | null;
  /** Since when the server leads. A server without a cluster always does, and can still refuse writes. */
  readonly leadsSince: Millis | null;
  readonly isClustered: boolean;
  /** When the oldest request without a response was sent. */
  readonly waitsSince: Millis | null;
  /** When the server last refused a write. */
  refusedAt: Millis | null;
  /** The last request timed out, and there was no response since. */
  readonly silent: boolean;
  /** Whether a read is running. */
  reading: boolean;
  /**
   * @param timeout milliseconds
   * @throws LabError 'source/silent', 'source/unreadable' with the server's message if it refused
   */
  transact(operations: readonly Json[], timeout: number): Promise<Answer>;
  close(): void;
}

/** What a connection needs of the canary. */
export interface ConnectionHooks {
  readonly now: () => Millis;
  /** Called when the connection's state or the server's role changes. */
  readonly onChange: () => void;
}

/** How the canary writes and reads in a product. The functions return operations for {@link Connection.transact}. */
export interface CanaryProtocol {
  connect(remote: Remote, hooks: ConnectionHooks): Connection;
  /** The row without which the server refuses the writes of a drill. */
  insertMark(drill: string): Json;
  writeRow(drill: string, n: number): readonly Json[];
  seekRow(drill: string, n: number): Json;
  selectAll(): Json;
  deleteRows(drill: string): Json;
  /** The numbers of the writes found, by drill. @param rows of {@link selectAll} */
  readRows(rows: Json): ReadonlyMap<string, ReadonlySet<number>>;
  /** Whether a write failed because the server does not have the mark. */
  isMarkMissing(error: unknown): boolean;
}

/** @param schema name of the database, e.g. `OVN_Northbound` @param dial opens a connection from the node that the canary writes from */
export function ovsdbProtocol(schema: string, dial: (remote: Remote) => TimedStream): CanaryProtocol {
  return {
    ...ovsdbRows,
    connect: (remote, hooks) => new CanaryLink({ ...hooks, remote, schema, stream: dial(remote) }),
  };
}
