import type { Socket } from 'node:net';
import { note, type Cli } from '../cli.ts';
import { databaseFor, leaderIn } from './forward-target.ts';
import type { NodePipes } from './node-pipes.ts';
import { reset } from './piped-connection.ts';

/** Milliseconds for which a new connection waits for a leader. MicroOVN's elections take 16 s. */
const leaderLimit = 30_000;

/** Sends the clients of one port to the node that leads its database. */
export interface LeaderRoute {
  /** The client waits while no node leads, and is closed when another one does. */
  connect(client: Socket): void;
  close(): void;
}

/**
 * Follows the leader for a port. Resolves when the present one can be reached, or is known not to be.
 * @param refused gets a sentence about each client that has waited in vain
 * @throws LabError 'input/*'
 */
export async function followLeader(
  cli: Cli,
  { lab, word, port }: { readonly lab: string; readonly word: string; readonly port: number },
  pipes: NodePipes,
  refused: (message: string) => void,
): Promise<LeaderRoute> {
  const inspected = await cli.client.call('lab.inspect', { lab, usage: false }, cli.signal);
  const database = databaseFor(inspected, word, port);
  const waiting = new Map<Socket, NodeJS.Timeout>();
  const connected = new Set<Socket>();
  let leader = leaderIn(inspected, database);
  /** The node of the open connections. It stays during an election. */
  let last: string | null = null;

  const stopWaiting = (client: Socket) => {
    clearTimeout(waiting.get(client));
    waiting.delete(client);
  };
  const admit = () => {
    if (leader === null || pipes.obstacle(leader) !== null) return;
    for (const client of waiting.keys()) {
      stopWaiting(client);
      connected.add(client);
      pipes.connect(leader, port, client);
    }
  };
  const giveUp = (client: Socket) => {
    const why = leader === null ? 'No node leads.' : pipes.obstacle(leader);
    refused(`A connection to port ${port} was reset after ${leaderLimit / 1000} s without a leader. ${why}`);
    stopWaiting(client);
    reset(client);
  };
  const onLeader = (node: string | null) => {
    leader = node;
    if (node !== null && node !== last) {
      last = node;
      note(cli, `${node} leads.`);
      for (const client of connected) reset(client);
      void pipes.open(node);
    }
    admit();
  };

  if (leader !== null) await pipes.open(leader);
  onLeader(leader);
  pipes.on('change', admit);
  const unsubscribe = cli.client.subscribe('lab', { lab, boundPortsOnly: true, usage: false }, (view) =>
    onLeader(leaderIn(view, database)),
  );
  return {
    connect: (client) => {
      waiting.set(client, setTimeout(giveUp, leaderLimit, client));
      client.once('close', () => {
        stopWaiting(client);
        connected.delete(client);
      });
      admit();
    },
    close: unsubscribe,
  };
}
