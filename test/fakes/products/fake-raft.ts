import type { NodeSocket, NodeSockets } from '../../../electron/engines/nodes/node-sockets.ts';

/** Milliseconds between two messages of a follower to its leader, with an election timer of 1 s. */
const heartbeat = 333;

/**
 * The three ovsdb-servers of one Raft database, on node-1 (the leader) to node-3, as Quorate sees them over their
 * sockets. Uses the timers and the clock of the test, so that these can be fake.
 */
export class FakeRaft {
  readonly #hangsSince = new Map<number, number>();
  readonly #cutSince = new Map<number, number>();
  /** Requests by method. */
  readonly requests = new Map<string, number>();

  /** @param latency milliseconds until an answer arrives */
  constructor(private readonly latency: number) {}

  /** A server stops doing anything, but its sockets stay open, as after SIGSTOP. */
  hang(number: number): void {
    this.#hangsSince.set(number, Date.now());
  }

  /** The leader receives nothing from a server any more, but Quorate does. */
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
            onText(JSON.stringify({ id, result: this.#answer(number, method), error: null }));
          }, this.latency);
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
    return { open, timeoutFactor: 1 } as unknown as NodeSockets;
  }

  #answer(number: number, method: string): unknown {
    if (method === 'monitor_cond') return { Database: { row: { initial: rowOf(number) } } };
    return method === 'cluster/status' ? this.#status(number) : {};
  }

  /** As OVS 3.1 prints it. */
  #status(number: number): string {
    const servers = [1, 2, 3].map((other) => {
      const line = `    ${idOf(other)} (${idOf(other)} at tcp:172.28.31.1${other}:6643)`;
      if (other === number) return `${line} (self)`;
      return number === 1 ? `${line} next_index=26 match_index=25 last msg ${this.#silence(other)} ms ago` : line;
    });
    const connections = [1, 2, 3]
      .filter((other) => other !== number)
      .map((other) => `->${idOf(other)} <-${idOf(other)}`);
    return [
      ...[idOf(number), 'Name: OVN_Northbound', 'Cluster ID: aaaa (aaaa)', `Server ID: ${idOf(number)}`],
      ...[`Address: tcp:172.28.31.1${number}:6643`, 'Status: cluster member'],
      ...[`Role: ${number === 1 ? 'leader' : 'follower'}`, 'Term: 1', `Leader: ${number === 1 ? 'self' : idOf(1)}`],
      ...['Vote: self', 'Last Election won: 99330 ms ago', 'Election timer: 1000', 'Log: [2, 26]'],
      ...[`Connections: ${connections.join(' ')}`, 'Servers:', ...servers, ''],
    ].join('\n');
  }

  #silence(number: number): number {
    const until = Math.min(
      Date.now(),
      this.#hangsSince.get(number) ?? Infinity,
      this.#cutSince.get(number) ?? Infinity,
    );
    return Date.now() - Math.floor(until / heartbeat) * heartbeat;
  }
}

const idOf = (number: number) => `000${number}`;

function rowOf(number: number) {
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
