import { LabError } from '../../../../shared/errors.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import { nodeTimers } from '../../../lib/node-timers.ts';
import { askDaemon, type Question } from './ask-daemon.ts';
import { readClusterMembers, type ClusterMember } from './cluster-members.ts';
import { ClusterQuery } from './cluster-query.ts';
import type { DaemonSource } from './daemon-source.ts';
import { globalRows, readStatuses, type GlobalRows } from './entities.ts';
import { globalQuery } from './global-query.ts';
import type { LxdSources } from './sources.ts';
import { readResults } from './sql-results.ts';

/** Milliseconds. All events within this time cause a single question. */
const together = 50;

export interface ClusterOptions {
  readonly sources: LxdSources;
  readonly now: () => Millis;
  /** Members whose API responds, the best one first. */
  readonly members: () => readonly DaemonSource[];
  /** Members whose dqlite server has a steady leader, and that have opened the global database. */
  readonly steadyMembers: () => readonly DaemonSource[];
  readonly onChange: () => void;
}

export interface Contents {
  readonly rows: GlobalRows;
  /** Statuses of instances, see `readStatuses`; empty if the members did not respond in time. */
  readonly statuses: Readonly<Record<string, string>>;
}

/**
 * The members that know a leader, or all if none does. A request to a member without a leader hangs, even if the others
 * work.
 */
function withLeader(members: readonly DaemonSource[]): readonly DaemonSource[] {
  const led = members.filter(({ dqlite }) => dqlite !== null && dqlite.leader !== null);
  return led.length > 0 ? led : members;
}

/** What one member reports for the whole cluster: the list of members, and the contents of the global database. */
export class ClusterSource {
  readonly members: ClusterQuery<DaemonSource, readonly ClusterMember[]>;
  readonly contents: ClusterQuery<DaemonSource, Contents>;
  #stopTimer: (() => void) | null = null;
  #membersToo = false;

  constructor({ sources, now, members, steadyMembers, onChange }: ClusterOptions) {
    const query = (node: DaemonSource, question: Question) => askDaemon(node.sockets, sources.socket, question);
    this.members = new ClusterQuery({
      now,
      onChange,
      nodes: () => withLeader(members()),
      source: `GET /1.0/cluster/members`,
      pace: { every: 1000, calm: 4000, answer: 2000, retry: 1000 },
      ask: async (node, timeout) =>
        readClusterMembers(await query(node, { path: '/1.0/cluster/members?recursion=1', timeout })),
    });
    // Only asked where dqlite is steady. While LXD changes its dqlite server (bootstrap, join), an SQL query can block
    // the daemon forever: `DialFunc` holds `Gateway.lock` and waits for the daemon's own handler, the handler waits for
    // that lock behind `Gateway.init`, and `Gateway.init` waits for `DialFunc` (lxd/cluster/gateway.go of 5.0). This
    // happened in 3 of about 60 bootstraps on a busy machine.
    this.contents = new ClusterQuery({
      now,
      onChange,
      nodes: steadyMembers,
      source: `${sources.admin} sql global`,
      pace: { every: 2000, calm: 6000, answer: 3000, retry: 2000 },
      ask: async (node, timeout) => {
        const answer = await query(node, { path: '/internal/sql', body: globalQuery, timeout });
        const rows = globalRows(readResults(answer));
        return { rows, statuses: rows.instances.length === 0 ? {} : await statusesFrom(node, timeout) };
      },
    });
    // The member asks all others, and one that hangs delays the response.
    const statusesFrom = async (node: DaemonSource, timeout: number): Promise<Contents['statuses']> => {
      try {
        return readStatuses(await query(node, { path: '/1.0/instances?recursion=1&all-projects=true', timeout }));
      } catch (error) {
        if (!(error instanceof LabError)) throw error;
        return {};
      }
    };
  }

  /** @param action of a lifecycle event; null if some may have been missed */
  event(action: string | null): void {
    // Profiles are not shown, and a drill creates five a second.
    if (action?.startsWith('profile-') === true) return;
    this.#membersToo ||= action === null || action.startsWith('cluster-');
    // Events often come together, and each of them from every member: the join of a seventh member would be seven
    // reasons to ask.
    this.#stopTimer ??= nodeTimers.after(together, () => {
      this.#stopTimer = null;
      if (this.#membersToo) this.members.now();
      this.#membersToo = false;
      this.contents.now();
    });
  }

  close(): void {
    this.#stopTimer?.();
    this.members.close();
    this.contents.close();
  }
}
