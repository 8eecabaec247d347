import { usualTiming } from '../engines/fake-sockets.ts';
import type { NodeSocket, NodeSockets } from '../../../electron/engines/nodes/node-sockets.ts';

/** Milliseconds between two messages of a follower to its leader, with an election timer of 1 s. */
const heartbeatIntervalMs = 333;

/**
 * Simulates the three ovsdb-servers of one Raft database, on node-1 (the leader) to node-3, as Quorate sees them over
 * their sockets. It uses the global timers and clock, so it works with fake timers.
 */
export class FakeRaft {
  readonly #hangsSince = new Map<number, number>();
  readonly #cutSince = new Map<number, number>();
  /** The server that leads a cluster of its own, if any. */
  foreign: number | null = null;
  /** The number of requests received, by JSON-RPC method. */
  readonly requests = new Map<string, number>();

  /** @param latencyMs the delay before each response */
  constructor(private readonly latencyMs: number) {}

  /** Hangs a server: it stops responding, but its sockets stay open, as after SIGSTOP. */
  hang(number: number): void {
    this.#hangsSince.set(number, Date.now());
  }

  /** Cuts a server off from the leader, which stops receiving its heartbeats. The server still responds to Quorate. */
  cut(number: number): void {
    this.#cutSince.set(number, Date.now());
  }

  sockets(number: number): NodeSockets {
    const open = (path: string): NodeSocket => {
      let onText: (text: string) => void = () => {};
      return {
        write: (line) => {
          const { id, method } = JSON.parse(line) as { id: number; method: string };
          this.requests.set(method, (this.requests.get(method) ?? 0) + 1);
          setTimeout(() => {
            if (this.#hangsSince.has(number)) return;
            onText(JSON.stringify({ id, result: this.#respond(number, method), error: null }));
          }, this.latencyMs);
        },
        onText: (listener) => (onText = listener),
        onListening: () => {},
        onAbsent: () => {},
        onClose: (listener) => {
          if (path.startsWith('tail:')) listener('No such file or directory');
        },
        close: () => {},
      };
    };
    return { open, ...usualTiming } as unknown as NodeSockets;
  }

  #respond(number: number, method: string): unknown {
    const isForeign = number === this.foreign;
    const row = { ...buildDatabaseRow(number), ...(isForeign && { leader: true }) };
    if (method === 'monitor_cond') return { Database: { row: { initial: row } } };
    if (method !== 'cluster/status') return {};
    return isForeign
      ? `${formatServerId(number)}\nCluster ID: bbbb (bbbb)\nRole: leader\nElection timer: 16000\n`
      : this.#status(number);
  }

  /** Returns a server's `cluster/status` output, in the format of OVS 3.1. */
  #status(number: number): string {
    const servers = [1, 2, 3].map((other) => {
      const line = `    ${formatServerId(other)} (${formatServerId(other)} at tcp:172.28.31.1${other}:6643)`;
      if (other === number) return `${line} (self)`;
      return number === 1
        ? `${line} next_index=26 match_index=25 last msg ${this.#msSinceLastHeartbeat(other)} ms ago`
        : line;
    });
    const connections = [1, 2, 3]
      .filter((other) => other !== number)
      .map((other) => `->${formatServerId(other)} <-${formatServerId(other)}`);
    return [
      ...[
        formatServerId(number),
        'Name: OVN_Northbound',
        'Cluster ID: aaaa (aaaa)',
        `Server ID: ${formatServerId(number)}`,
      ],
      ...[`Address: tcp:172.28.31.1${number}:6643`, 'Status: cluster member'],
      ...[
        `Role: ${number === 1 ? 'leader' : 'follower'}`,
        'Term: 1',
        `Leader: ${number === 1 ? 'self' : formatServerId(1)}`,
      ],
      ...['Vote: self', 'Last Election won: 99330 ms ago', 'Election timer: 1000', 'Log: [2, 26]'],
      ...[`Connections: ${connections.join(' ')}`, 'Servers:', ...servers, ''],
    ].join('\n');
  }

  #msSinceLastHeartbeat(number: number): number {
    const until = Math.min(
      Date.now(),
      this.#hangsSince.get(number) ?? Infinity,
      this.#cutSince.get(number) ?? Infinity,
    );
    return Date.now() - Math.floor(until / heartbeatIntervalMs) * heartbeatIntervalMs;
  }
}

const formatServerId = (number: number) => `000${number}`;

function buildDatabaseRow(number: number) {
  const id = ['uuid', `000${number}aaaa-0000-0000-0000-000000000000`];
  const cluster = ['uuid', 'aaaa0000-0000-0000-0000-000000000000'];
  return {
    name: 'OVN_Northbound',
    model: 'clustered',
    connected: true,
    leader: number === 1,
    index: 25,
    sid: id,
    cid: cluster,
  };
}
