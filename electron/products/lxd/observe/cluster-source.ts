import type { Millis } from '../../../../shared/model/observed.ts';
import { nodeTimers } from '../../../lib/node-timers.ts';
import { tryRead } from '../../../lib/try-read.ts';
import { requestDaemon, type DaemonRequest } from './daemon-request.ts';
import { readClusterMembers, type ClusterMember } from './cluster-members.ts';
import { ClusterQuery } from './cluster-query.ts';
import type { DaemonSource } from './daemon-source.ts';
import { groupResultsByTable, readInstanceStatuses, type GlobalRows } from './entities.ts';
import { globalQuery } from './global-query.ts';
import { readWarningTypes, selectListedWarnings, type ListedWarning, type WarningType } from './listed-warnings.ts';
import type { LxdSources } from './sources.ts';
import { parseSqlResults } from './sql-results.ts';
import type { Pace } from '../../../lib/pace.ts';

/** All events within this time are coalesced into a single poll. */
const eventDebounceMs = 50;

export interface ClusterSourceOptions {
  readonly sources: LxdSources;
  readonly now: () => Millis;
  readonly pace?: Pace;
  /** Returns the daemons whose API responds, the best one first. */
  readonly listResponsiveDaemons: () => readonly DaemonSource[];
  /**
   * Returns the daemons that have opened the global database, and whose dqlite server is steady: it has reported the
   * same leader twice in a row.
   */
  readonly listSteadyDaemons: () => readonly DaemonSource[];
  readonly onChange: () => void;
}

/** The contents of the global database, with the statuses of the instances. */
export interface GlobalDatabaseContents {
  readonly rows: GlobalRows;
  /**
   * The statuses of the instances, e.g. `{ 'default c1': 'Running' }`. Empty if the members did not respond in time.
   */
  readonly instanceStatuses: Readonly<Record<string, string>>;
  readonly listedWarnings: readonly ListedWarning[];
}

/**
 * Returns the daemons that know a leader, or all if none does. A request to a daemon without a leader hangs, even if
 * the others work.
 */
function preferDaemonsWithLeader(daemons: readonly DaemonSource[]): readonly DaemonSource[] {
  const daemonsWithLeader = daemons.filter(({ dqliteStatus }) => dqliteStatus !== null && dqliteStatus.leader !== null);
  return daemonsWithLeader.length > 0 ? daemonsWithLeader : daemons;
}

/**
 * Polls the cluster-wide state of LXD or Incus through one member: the member list, and the contents of the global
 * database (the database that dqlite replicates). A lifecycle event, by which a daemon announces a change such as
 * `cluster-member-added`, triggers an early poll.
 */
export class ClusterSource {
  readonly memberListQuery: ClusterQuery<DaemonSource, readonly ClusterMember[]>;
  readonly globalDatabaseQuery: ClusterQuery<DaemonSource, GlobalDatabaseContents>;
  #cancelScheduledPoll: (() => void) | null = null;
  #shouldPollMembers = false;

  constructor({ sources, now, pace, listResponsiveDaemons, listSteadyDaemons, onChange }: ClusterSourceOptions) {
    const sendRequest = (daemon: DaemonSource, request: DaemonRequest) =>
      requestDaemon(daemon.sockets, sources.socketPath, request);
    const isSilent = ({ sockets }: DaemonSource) => sockets.isCutOff;
    this.memberListQuery = new ClusterQuery({
      now,
      pace,
      onChange,
      isSilent,
      listCandidates: () => preferDaemonsWithLeader(listResponsiveDaemons()),
      sourceLabel: `GET /1.0/cluster/members`,
      timing: { intervalMs: 1000, idleIntervalMs: 4000, timeoutMs: 2000, retryDelayMs: 1000 },
      query: async (daemon, timeoutMs) =>
        readClusterMembers(await sendRequest(daemon, { path: '/1.0/cluster/members?recursion=1', timeoutMs })),
    });
    // Only query steady daemons. While LXD reconfigures a dqlite server, during a bootstrap or a join, an SQL query can
    // deadlock its daemon on `Gateway.lock` (lxd/cluster/gateway.go of LXD 5.0).
    this.globalDatabaseQuery = new ClusterQuery({
      now,
      pace,
      onChange,
      isSilent,
      listCandidates: listSteadyDaemons,
      sourceLabel: `${sources.adminCommand} sql global`,
      timing: { intervalMs: 2000, idleIntervalMs: 6000, timeoutMs: 3000, retryDelayMs: 2000 },
      query: async (daemon, timeoutMs) => {
        const response = await sendRequest(daemon, { path: '/internal/sql', body: globalQuery, timeoutMs });
        const rows = groupResultsByTable(parseSqlResults(response));
        const [instanceStatuses, listedWarnings] = await Promise.all([
          rows.instances.length === 0 ? {} : fetchStatuses(daemon, timeoutMs),
          fetchWarnings(daemon, rows, timeoutMs),
        ]);
        return { rows, instanceStatuses, listedWarnings };
      },
    });
    // Only the API has the titles and severities. They never change, so they are only requested for an unknown warning.
    let warningTypes: readonly WarningType[] = [];
    const fetchWarnings = async (daemon: DaemonSource, rows: GlobalRows, timeoutMs: number) => {
      const hasUnknownWarning = rows.newWarnings.some((row) => warningTypes.every(({ uuid }) => uuid !== row['uuid']));
      if (hasUnknownWarning && daemon.isServing) {
        const response = sendRequest(daemon, { path: '/1.0/warnings?recursion=1', timeoutMs });
        warningTypes = (await tryRead(response.then(readWarningTypes))) ?? warningTypes;
      }
      return selectListedWarnings(rows, warningTypes);
    };
    // For this request, the queried member contacts all others, so a single hanging member can make the request time
    // out. The statuses are then left empty.
    const fetchStatuses = async (
      daemon: DaemonSource,
      timeoutMs: number,
    ): Promise<GlobalDatabaseContents['instanceStatuses']> => {
      const response = sendRequest(daemon, { path: '/1.0/instances?recursion=1&all-projects=true', timeoutMs });
      return (await tryRead(response.then(readInstanceStatuses))) ?? {};
    };
  }

  /**
   * Schedules a poll after a lifecycle event.
   * @param action the event's action, or null if events may have been missed
   */
  handleEvent(action: string | null): void {
    // Ignore profiles: Quorate does not show them, and a drill creates five per second.
    if (action?.startsWith('profile-') === true) return;
    this.#shouldPollMembers ||= action === null || action.startsWith('cluster-');
    // Debounce, because events come in bursts and every member relays each one: the join of a seventh member would
    // cause seven polls.
    this.#cancelScheduledPoll ??= nodeTimers.after(eventDebounceMs, () => {
      this.#cancelScheduledPoll = null;
      if (this.#shouldPollMembers) this.memberListQuery.pollNow();
      this.#shouldPollMembers = false;
      this.globalDatabaseQuery.pollNow();
    });
  }

  close(): void {
    this.#cancelScheduledPoll?.();
    this.memberListQuery.close();
    this.globalDatabaseQuery.close();
  }
}
