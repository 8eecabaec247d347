import { fromWireError, LabError } from '../../../shared/errors.ts';
import type { LabSummary } from '../../../shared/model/lab.ts';
import { isNumberedNodeName, findRole } from '../../../shared/model/role-words.ts';
import { resolveNodesViaBackend } from '../../../shared/rpc/resolve-nodes.ts';
import type { LabListing } from '../../engines/engine.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import { requireLabNodes, requireRunningNode } from '../../engines/nodes/running-node.ts';
import { deferred } from '../../lib/deferred.ts';
import { followLeader, type LeaderRoute, type LeaderRouteContext } from './forward-leader.ts';
import { allNodesArgument, mapPorts, type PortMapping } from './forward-target.ts';
import { LocalPort } from './local-port.ts';
import { NodePipes } from './node-pipes.ts';

/** How long an identical message about a connection is suppressed. A connection pool retries many times a second. */
const repeatSuppressionMs = 5000;

/** What a forward needs from its caller. */
export interface ForwardContext extends LeaderRouteContext {
  readonly engine: LabListing & Pick<NodeAccess, 'attach'>;
}

/** What the node argument of a forward stands for. */
export interface ForwardTarget {
  readonly kind: 'one node' | 'all nodes' | 'leader';
  /** The node's name, `all`, or the leader's role as typed, e.g. `primary`. */
  readonly name: string;
  /** The nodes that get local ports. The leader can move, so its role stands here in place of a node. */
  readonly destinations: readonly string[];
}

/** One local port of an open forward. */
export interface ForwardedPort extends PortMapping {
  /** E.g. `127.0.0.1:15432`. */
  readonly address: string;
  /** Returns the node to which a new connection goes, and a sentence if it would not reach a server there. */
  getRoute(): { readonly node: string | null; readonly obstacle: string | null };
}

/** Ports of a lab that are reachable on 127.0.0.1. */
export interface OpenForward {
  readonly target: ForwardTarget;
  readonly ports: readonly ForwardedPort[];
  /** Resolves once the forward is closed: with null after {@link close}, otherwise with the cause. */
  readonly ended: Promise<LabError | null>;
  /** Stops listening, and closes the open connections. */
  close(): void;
}

/**
 * Makes ports of one node, of the leader or of all nodes reachable on 127.0.0.1, until the forward is closed or the lab
 * is destroyed. The steps are:
 * 1. Resolve the node argument, and assign a local port to each port of each node.
 * 2. Open a *pipe* to each node: a tunnel that carries all its forwarded connections. When following the leader, each
 *    port gets a `LeaderRoute` instead, which uses the pipe of the current leader.
 * 3. Listen on the local ports.
 * 4. Watch the lab, so that the pipe of a restarted node is opened again.
 * @param nodeArg a node's name, a role, or `all`
 * @throws LabError 'input/*' | 'node/not-running', in which case nothing stays open
 */
export async function openForward(
  context: ForwardContext,
  lab: string,
  nodeArg: string,
  requestedPorts: readonly Omit<PortMapping, 'node'>[],
): Promise<OpenForward> {
  const ports = [...new Set(requestedPorts.map(({ port }) => port))];
  const target = await resolveTarget(context, lab, nodeArg, ports[0]);
  const followsLeader = target.kind === 'leader';
  const mappings = mapPorts(target.destinations, requestedPorts, target.kind === 'all nodes');
  const onRefused = withoutRepeats(context.report);
  const pipes = new NodePipes(context.engine, lab, ports).on('refused', onRefused);
  const leaderRoutesByPort = new Map<number, LeaderRoute>();
  const listeners = mappings.map(({ node, port, localPort }): PortListener => {
    const listener = new LocalPort(
      localPort,
      (client) => (followsLeader ? leaderRoutesByPort.get(port)?.connect(client) : pipes.connect(node, port, client)),
      context.report,
      onRefused,
    );
    return { node, port, listener };
  });
  const ended = deferred<LabError | null>();
  let stopWatchingLab = () => {};
  const end = (cause: LabError | null) => {
    stopWatchingLab();
    pipes.close();
    for (const route of leaderRoutesByPort.values()) route.close();
    for (const { listener } of listeners) listener.close();
    ended.resolve(cause);
  };
  try {
    if (followsLeader) {
      for (const port of ports)
        leaderRoutesByPort.set(
          port,
          await followLeader(context, { lab, roleName: target.name, port }, pipes, onRefused),
        );
    } else {
      await Promise.all(target.destinations.map((node) => pipes.open(node)));
    }
    // A single node must be reachable at the start.
    const unreachableReason = target.kind === 'one node' ? pipes.explainUnreachable(target.name) : null;
    if (unreachableReason !== null) throw new LabError('node/not-running', unreachableReason);
    for (const { listener, port } of listeners) await listener.open(port);
  } catch (error) {
    end(null);
    throw error;
  }
  if (!followsLeader) listenOnlyWhileReachable(listeners, pipes);
  pipes.on('change', () => context.onChange?.());
  stopWatchingLab = watchLab(context, lab, (summary) => pipes.updateRunningNodes(summary.nodes), end);
  const toForwardedPort = ({ node, port, listener }: PortListener): ForwardedPort => ({
    node,
    port,
    localPort: listener.port,
    address: listener.address,
    getRoute: () => {
      const currentNode = followsLeader ? (leaderRoutesByPort.get(port)?.getLeader() ?? null) : node;
      if (currentNode === null) return { node: null, obstacle: 'No node leads.' };
      return { node: currentNode, obstacle: pipes.explainUnreachable(currentNode, port) ?? listener.listenError };
    },
  });
  return { target, ports: listeners.map(toForwardedPort), ended: ended.promise, close: () => end(null) };
}

interface PortListener extends Omit<PortMapping, 'localPort'> {
  readonly listener: LocalPort;
}

async function resolveTarget(
  context: ForwardContext,
  lab: string,
  nodeArg: string,
  firstPort: number | undefined,
): Promise<ForwardTarget> {
  const { client, engine, report, signal } = context;
  if (nodeArg === allNodesArgument) {
    // This includes the nodes that are not running.
    const destinations = (await requireLabNodes(engine, lab)).map(({ node }) => node);
    return { kind: 'all nodes', name: nodeArg, destinations };
  }
  if (await isLeaderRole(context, lab, nodeArg)) return { kind: 'leader', name: nodeArg, destinations: [nodeArg] };
  const input = { lab, words: [nodeArg], port: firstPort };
  const [name = nodeArg] = await resolveNodesViaBackend(client, input, report, signal);
  await requireRunningNode(engine, lab, name);
  return { kind: 'one node', name, destinations: [name] };
}

/**
 * Makes each local port stop listening while its node is unreachable. A client with several addresses only tries the
 * next one if the connection is refused, not if it is accepted and then closed.
 */
function listenOnlyWhileReachable(listeners: readonly PortListener[], pipes: NodePipes): void {
  // A listener is closed while it has an obstacle, i.e. a reason why its node cannot be reached.
  const updateListeners = () =>
    listeners.forEach(({ node, port, listener }) => listener.setObstacle(pipes.explainUnreachable(node, port)));
  pipes.on('change', updateListeners);
  updateListeners();
}

/**
 * Whether the node argument names the leader's role, which is followed across failovers. Any other role stays with the
 * node that has it at the start.
 */
async function isLeaderRole({ client, engine }: ForwardContext, lab: string, nodeArg: string): Promise<boolean> {
  if (isNumberedNodeName(nodeArg)) return false;
  if ((await requireLabNodes(engine, lab)).some(({ node }) => node === nodeArg)) return false;
  const { card } = await client.call('lab.recipe', { lab });
  return findRole(nodeArg, card?.databases) === 'leader';
}

/** Wraps `print`, so that it drops a message that it has already printed within `repeatSuppressionMs`. */
function withoutRepeats(print: (message: string) => void): (message: string) => void {
  const recentMessages = new Set<string>();
  return (message) => {
    if (recentMessages.has(message)) return;
    recentMessages.add(message);
    setTimeout(() => recentMessages.delete(message), repeatSuppressionMs).unref();
    print(message);
  };
}

/**
 * Passes each update of the lab's summary to `onLab`. It subscribes to the list of labs, which, unlike a lab's view,
 * starts no observers.
 * @param onEnd called if the lab is destroyed or the list ends, but never before this function has returned
 * @returns a function that unsubscribes
 */
function watchLab(
  { client }: ForwardContext,
  lab: string,
  onLab: (summary: LabSummary) => void,
  onEnd: (cause: LabError | null) => void,
): () => void {
  const endSoon = (cause: LabError | null) => queueMicrotask(() => onEnd(cause));
  const onLabs = (labs: readonly LabSummary[]) => {
    const summary = labs.find(({ name }) => name === lab);
    if (summary === undefined) endSoon(new LabError('engine/not-found', `${lab} was destroyed.`));
    else onLab(summary);
  };
  return client.subscribe('labs', {}, onLabs, (error) => endSoon(error === null ? null : fromWireError(error)));
}
