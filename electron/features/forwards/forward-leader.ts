import type { Socket } from 'node:net';
import type { BackendClient } from '../../../shared/rpc/client.ts';
import { selectForwardedDatabase, findForwardedLeader } from './forward-target.ts';
import type { NodePipes } from './node-pipes.ts';
import { resetConnection } from './piped-connection.ts';

/** How long a new connection waits for a leader. It has to cover MicroOVN's elections, which take 16 s. */
const leaderTimeoutMs = 30_000;

/** Routes the clients of one forwarded port to the node that leads its database. */
export interface LeaderRoute {
  /**
   * Connects a client to the leader. The client waits while there is no leader, and is reset when another node becomes
   * the leader.
   */
  connect(client: Socket): void;
  /** Returns the node that leads, or null while none does. */
  getLeader(): string | null;
  close(): void;
}

/** What a {@link LeaderRoute} needs from its caller. */
export interface LeaderRouteContext {
  /** A client that sees the lab as the user does, so that a forward cannot reveal the roles that a challenge hides. */
  readonly client: Pick<BackendClient, 'call' | 'subscribe'>;
  /** Cancels the opening. It does not affect a forward that is open. */
  readonly signal: AbortSignal;
  /** Gets a sentence for each event, such as a new leader or a refused connection. */
  readonly report: (message: string) => void;
  /** Called when new connections may take another route than before. */
  readonly onChange?: () => void;
}

/**
 * Creates the route of a forward that follows the leader across failovers. Resolves when the
 * current leader can be reached, or is known to be unreachable. `roleName` is the role as typed, e.g. `primary`.
 * @param pipes carry the clients' connections to the nodes
 * @param onRefused called with a message for each client that timed out waiting for a leader
 * @throws LabError 'input/*'
 */
export async function followLeader(
  context: LeaderRouteContext,
  { lab, roleName, port }: { readonly lab: string; readonly roleName: string; readonly port: number },
  pipes: NodePipes,
  onRefused: (message: string) => void,
): Promise<LeaderRoute> {
  const initialView = await context.client.call('lab.inspect', { lab, usage: false }, context.signal);
  const database = selectForwardedDatabase(initialView, roleName, port);
  const waitingClients = new Map<Socket, NodeJS.Timeout>();
  const connectedClients = new Set<Socket>();
  let leader = findForwardedLeader(initialView, database);
  /** The last known leader, to which the open connections go. Unlike `leader`, it is not null during an election. */
  let lastLeader: string | null = null;

  const stopWaiting = (client: Socket) => {
    clearTimeout(waitingClients.get(client));
    waitingClients.delete(client);
  };
  const connectWaitingClients = () => {
    if (leader === null) return;
    const isLeaderReachable = pipes.explainUnreachable(leader) === null;
    if (!isLeaderReachable) return;
    for (const client of waitingClients.keys()) {
      stopWaiting(client);
      connectedClients.add(client);
      pipes.connect(leader, port, client);
    }
  };
  const onClientTimeout = (client: Socket) => {
    const reason = leader === null ? 'No node leads.' : pipes.explainUnreachable(leader);
    onRefused(`A connection to port ${port} was reset after ${leaderTimeoutMs / 1000} s without a leader. ${reason}`);
    stopWaiting(client);
    resetConnection(client);
  };
  // Called with the leader in each view of the lab. After a failover, the clients of the old leader are reset.
  const onLeader = (node: string | null) => {
    const hasChanged = node !== leader;
    leader = node;
    if (node !== null && node !== lastLeader) {
      lastLeader = node;
      context.report(`${node} leads.`);
      for (const client of connectedClients) resetConnection(client);
      void pipes.open(node);
    }
    connectWaitingClients();
    if (hasChanged) context.onChange?.();
  };

  if (leader !== null) await pipes.open(leader);
  onLeader(leader);
  pipes.on('change', connectWaitingClients);
  const unsubscribe = context.client.subscribe('lab', { lab, boundPortsOnly: true, usage: false }, (view) =>
    onLeader(findForwardedLeader(view, database)),
  );
  return {
    connect: (client) => {
      waitingClients.set(client, setTimeout(onClientTimeout, leaderTimeoutMs, client));
      client.once('close', () => {
        stopWaiting(client);
        connectedClients.delete(client);
      });
      connectWaitingClients();
    },
    getLeader: () => leader,
    close: unsubscribe,
  };
}
