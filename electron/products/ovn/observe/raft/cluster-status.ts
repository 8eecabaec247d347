import { LabError } from '../../../../../shared/errors.ts';

/**
 * The parsed output of `ovn-appctl -t … cluster/status DATABASE`, in which a Raft server reports its state. Missing
 * fields are null.
 */
export interface ClusterStatus {
  /** The server's short id, as printed on the first line, e.g. `a8c0`. */
  readonly serverId: string;
  readonly clusterId: string | null;
  /** The server's Raft address, e.g. `tcp:172.28.31.12:6643`. */
  readonly address: string | null;
  /**
   * The server's status, e.g. `cluster member`, `joining cluster`, `disconnected from the cluster (election timeout)`,
   * or `failed` if it could not write.
   */
  readonly status: string | null;
  /** The Raft role: `leader`, `follower` or `candidate`. */
  readonly role: string | null;
  readonly term: number | null;
  /** The leader as printed: a short id, `self` or `unknown`. */
  readonly leader: string | null;
  readonly vote: string | null;
  /** In milliseconds. */
  readonly electionTimerMs: number | null;
  /** The milliseconds since the server won its election, or null if it is not the leader. */
  readonly ledFor: number | null;
  /** The range of the log as printed, e.g. `[2, 1403]`. The second number is one past the last entry. */
  readonly log: string | null;
  /** The index of the last entry of its log. */
  readonly lastIndex: number | null;
  readonly notCommitted: number | null;
  /**
   * One token per connection: `->03a5` is outgoing, `<-03a5` is incoming. Broken ones are in parentheses. `->0000` is a
   * server that is not identified yet.
   */
  readonly connections: readonly string[];
  readonly servers: readonly ListedServer[];
}

/** One line of the list of servers in `cluster/status`. */
export interface ListedServer {
  readonly id: string;
  readonly address: string;
  /** The index of the last entry that the server is known to have. Only a leader prints it. */
  readonly matchIndex: number | null;
  /**
   * The milliseconds since the server's last message. Only meaningful on a leader, because followers do not send
   * messages to each other.
   */
  readonly lastMessageAgeMs: number | null;
}

/** Whether two statuses differ in nothing but their elapsed times. */
export const isSameStatus = (a: ClusterStatus, b: ClusterStatus): boolean => withoutTimes(a) === withoutTimes(b);

const withoutTimes = (status: ClusterStatus): string =>
  JSON.stringify({
    ...status,
    ledFor: 0,
    servers: status.servers.map((server) => ({ ...server, lastMessageAgeMs: 0 })),
  });

/**
 * Matches an indented line such as `03a5 (03a5 at tcp:172.28.31.11:6643) next_index=9 match_index=8 last msg 200 ms
 * ago`.
 */
const serverLinePattern = /^ {4}([0-9a-f]{4}) \([0-9a-f]{4} at ([^)]+)\)(.*)/;

/**
 * Parses the output of `cluster/status`. Its lines differ between releases and roles (a leader of OVS 3.5 has no
 * `Last Election started`), so only the first line and `Role:` are required.
 * @throws LabError 'source/unreadable' if one of these is missing
 * @see https://github.com/openvswitch/ovs/blob/main/ovsdb/raft.c raft_unixctl_status
 */
export function parseRaftClusterStatus(text: string): ClusterStatus {
  const lines = text.split('\n');
  const fields = new Map<string, string>();
  for (const line of lines) {
    const colonIndex = line.indexOf(': ');
    if (colonIndex > 0 && !line.startsWith(' '))
      fields.set(line.slice(0, colonIndex), line.slice(colonIndex + 2).trim());
  }
  const serverId = lines[0]?.trim() ?? '';
  if (!/^[0-9a-f]{4}$/.test(serverId) || !fields.has('Role'))
    throw new LabError('source/unreadable', 'Unexpected output of cluster/status', {
      detail: text.slice(0, 4000),
    });
  const field = (name: string) => fields.get(name) ?? null;
  const integerField = (name: string) => parseInteger(fields.get(name));
  const logEnd = parseInteger(/, (\d+)\]$/.exec(fields.get('Log') ?? '')?.[1]);
  return {
    serverId,
    clusterId: field('Cluster ID')?.split(' ')[0] ?? null,
    address: field('Address'),
    status: field('Status'),
    role: field('Role'),
    term: integerField('Term'),
    leader: field('Leader'),
    vote: field('Vote'),
    electionTimerMs: integerField('Election timer'),
    ledFor: integerField('Last Election won'),
    log: field('Log'),
    lastIndex: logEnd === null ? null : logEnd - 1,
    notCommitted: integerField('Entries not yet committed'),
    connections: (field('Connections') ?? '').split(' ').filter((token) => token !== ''),
    servers: lines.flatMap((line) => {
      const [, id, address, rest = ''] = serverLinePattern.exec(line) ?? [];
      if (id === undefined || address === undefined) return [];
      return [
        {
          id,
          address,
          matchIndex: parseInteger(/ match_index=(\d+)/.exec(rest)?.[1]),
          lastMessageAgeMs: parseInteger(/ last msg (\d+) ms ago/.exec(rest)?.[1]),
        },
      ];
    }),
  };
}

function parseInteger(text: string | undefined): number | null {
  const value = Number.parseInt(text ?? '', 10);
  return Number.isNaN(value) ? null : value;
}
