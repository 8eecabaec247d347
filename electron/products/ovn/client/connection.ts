import { LabError } from '../../../../shared/errors.ts';
import type { OvsdbTables } from '../../../../shared/ovsdb/rows.ts';
import { JsonRpcSession, type Json } from '../../../../shared/ovsdb/session.ts';
import { nodeTimers } from '../../../lib/node-timers.ts';
import {
  groupBySeries,
  clientTimeoutsMs,
  type ClientTimeouts,
  type TestConnection,
  type ConnectionEvents,
} from '../../../core/recipes/test-client.ts';
import { OvsdbMonitors } from '../observe/ovsdb/monitors.ts';
import { readServerRow, serverRowRequest } from '../observe/ovsdb/server-row.ts';
import * as rows from './canary-rows.ts';
import { withArrivalTimes, type TimedStream } from './timed-stream.ts';

/** The name of the database that the test client writes to (ovn-nb(5)). */
export const northboundSchemaName = 'OVN_Northbound';

/**
 * Opens a test client's connection to a Northbound server over `stream`. The client writes, reads and cleans up its
 * series through it. A write is refused, and returns false, unless the marker row of its series exists.
 * @param address the server's address, for messages
 */
export function connectOvsdb(
  address: string,
  stream: TimedStream,
  events: ConnectionEvents,
  timeouts: ClientTimeouts = clientTimeoutsMs,
): TestConnection {
  const session = new JsonRpcSession(address, withArrivalTimes(stream, events.onArrival), nodeTimers);
  session.onClose(events.onEnded);
  void monitorRole(session, events, timeouts.greeting);
  const transact = async (...operations: readonly Json[]) =>
    rows.parseTransactResults(await session.call('transact', [northboundSchemaName, ...operations], timeouts.request));
  return {
    registerSeries: async (series) => void (await transact(rows.insertSeriesMarker(series))),
    write: async (series, writeNumber) => {
      try {
        await transact(...rows.insertCanaryRow(series, writeNumber));
        return true;
      } catch (error) {
        if (rows.isSeriesMarkerMissing(error)) return false;
        throw error;
      }
    },
    hasWrite: async (series, writeNumber) => {
      const [selectResult] = await transact(rows.selectCanaryRow(series, writeNumber));
      return rows.getSelectedRows(selectResult).length > 0;
    },
    readAllRows: async () => {
      const [selectResult] = await transact(rows.selectCanaryTable());
      return groupBySeries(rows.parseCanaryRecords(selectResult));
    },
    cleanUp: async (series) => void (await transact(...series.map(rows.deleteSeriesRows))),
    close: () => session.close(),
  };
}

/**
 * Monitors the server's `_Server` database, as OVN's clients do, and reports whether the server is the leader, a
 * follower or standalone. Reports null if the server has no Northbound.
 */
async function monitorRole(
  session: JsonRpcSession,
  events: ConnectionEvents,
  greetingTimeoutMs: number,
): Promise<void> {
  const reportRole = (tables: OvsdbTables) => {
    const row = readServerRow(tables);
    if (row === null) events.onRole(null);
    else if (row.model !== 'clustered') events.onRole('standalone');
    else events.onRole(row.leads ? 'leader' : 'follower');
  };
  try {
    await session.call('set_db_change_aware', [true], greetingTimeoutMs);
    // `monitor` returns the initial tables, and calls `reportRole` for each later change.
    const initialTables = await new OvsdbMonitors(session).monitor(
      '_Server',
      serverRowRequest(northboundSchemaName),
      reportRole,
      greetingTimeoutMs,
    );
    reportRole(initialTables);
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    session.close();
  }
}
