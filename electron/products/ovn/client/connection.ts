import { LabError } from '../../../../shared/errors.ts';
import type { Tables } from '../../../../shared/ovsdb/rows.ts';
import { JsonRpcSession, type Json } from '../../../../shared/ovsdb/session.ts';
import { nodeTimers } from '../../../lib/node-timers.ts';
import {
  bySeries,
  clientTimeouts,
  type ClientTimeouts,
  type Connection,
  type ConnectionEvents,
} from '../../../core/recipes/test-client.ts';
import { Monitors } from '../observe/ovsdb/monitors.ts';
import { readServerRow, serverRowRequest } from '../observe/ovsdb/server-row.ts';
import * as rows from './rows.ts';
import { withArrivalTimes, type TimedStream } from './timed-stream.ts';

/** The name of the database that the test client writes to (ovn-nb(5)). */
export const schema = 'OVN_Northbound';

/**
 * Opens a test client's connection to a Northbound server over `stream`. The client writes, reads and cleans up its
 * series (numbered writes) through it.
 * @param address the server's address, for messages
 */
export function connectOvsdb(
  address: string,
  stream: TimedStream,
  events: ConnectionEvents,
  timeouts: ClientTimeouts = clientTimeouts,
): Connection {
  const session = new JsonRpcSession(address, withArrivalTimes(stream, events.arrived), nodeTimers);
  session.onClose(events.ended);
  void monitorRole(session, events, timeouts.greeting);
  const transact = async (...operations: readonly Json[]) =>
    rows.resultsOf(await session.call('transact', [schema, ...operations], timeouts.request));
  return {
    mark: async (series) => void (await transact(rows.insertMark(series))),
    write: async (series, n) => {
      try {
        await transact(...rows.writeRow(series, n));
        return true;
      } catch (error) {
        if (rows.isMarkMissing(error)) return false;
        throw error;
      }
    },
    read: async (series, n) => rows.rowsIn((await transact(rows.seekRow(series, n)))[0]).length > 0,
    list: async () => bySeries(rows.recordsIn((await transact(rows.selectAll()))[0])),
    cleanUp: async (series) => void (await transact(...series.map(rows.deleteRows))),
    close: () => session.close(),
  };
}

/**
 * Monitors the server's `_Server` database, as OVN's clients do, and reports whether the server is the leader, a
 * follower or standalone.
 */
async function monitorRole(
  session: JsonRpcSession,
  events: ConnectionEvents,
  greetingTimeoutMs: number,
): Promise<void> {
  const changed = (tables: Tables) => {
    const row = readServerRow(tables);
    if (row === null) events.serves(null);
    else events.serves(row.model !== 'clustered' ? 'standalone' : row.leads ? 'leader' : 'follower');
  };
  try {
    await session.call('set_db_change_aware', [true], greetingTimeoutMs);
    changed(await new Monitors(session).follow('_Server', serverRowRequest(schema), changed, greetingTimeoutMs));
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    session.close();
  }
}
