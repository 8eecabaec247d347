import { fromWireError, LabError } from '../../../shared/errors.ts';
import type { LabSummary } from '../../../shared/model/lab.ts';
import { isNumberedNodeName, findRole } from '../../../shared/model/role-words.ts';
import { requireLabNodes, requireRunningNode } from '../../engines/nodes/running-node.ts';
import { requireEngine, printNote, formatTable, type CliContext } from '../cli.ts';
import { followLeader, type LeaderRoute } from './forward-leader.ts';
import { allNodesArgument, mapPorts, parsePortArgument, type PortMapping } from './forward-target.ts';
import { LocalPort } from './local-port.ts';
import { NodePipes } from './node-pipes.ts';
import { formatJsonOutput } from '../json/outputs.ts';
import { resolveNodeArguments } from './find-node.ts';

/** How long an identical message about a connection is suppressed. A connection pool retries many times a second. */
const repeatSuppressionMs = 5000;

interface Forward extends PortMapping {
  readonly listener: LocalPort;
}

/**
 * Runs `quorate forward`: makes ports of one node, of the leader or of all nodes reachable on 127.0.0.1 until Ctrl-C.
 * The steps are:
 * 1. Resolve the node argument, and assign a local port to each port of each node.
 * 2. Open a *pipe* to each node: a tunnel that carries all its forwarded connections. When following the leader, each
 *    port gets a `LeaderRoute` instead, which uses the pipe of the current leader.
 * 3. Listen on the local ports, and print their addresses.
 * 4. Watch the lab, so that the pipe of a restarted node is opened again.
 * @param portArgs each `PORT[:LOCAL]`
 * @throws LabError 'input/*' | 'node/not-running' before it listens; 'engine/not-found' when the lab is destroyed
 */
export async function runForwardCommand(
  cli: CliContext,
  lab: string,
  nodeArg: string,
  portArgs: readonly string[],
): Promise<void> {
  const requestedPorts = portArgs.map(parsePortArgument);
  const ports = [...new Set(requestedPorts.map(({ port }) => port))];
  await requireEngine(cli);
  const target = await resolveTarget(cli, lab, nodeArg, ports[0]);
  const followsLeader = target.kind === 'leader';
  const mappings = mapPorts(target.destinations, requestedPorts, target.kind === 'all nodes');
  const onRefused = withoutRepeats((message) => printNote(cli, message));
  const pipes = new NodePipes(cli.engine, lab, ports).on('refused', onRefused);
  const leaderRoutesByPort = new Map<number, LeaderRoute>();
  const forwards = mappings.map(({ node, port, localPort }): Forward => {
    const listener = new LocalPort(
      localPort,
      (client) => (followsLeader ? leaderRoutesByPort.get(port)?.connect(client) : pipes.connect(node, port, client)),
      (message) => printNote(cli, message),
    );
    return { node, port, localPort, listener };
  });
  try {
    if (followsLeader) {
      for (const port of ports)
        leaderRoutesByPort.set(port, await followLeader(cli, { lab, roleName: target.name, port }, pipes, onRefused));
    } else {
      await Promise.all(target.destinations.map((node) => pipes.open(node)));
    }
    // A single node must be reachable at the start.
    const unreachableReason = target.kind === 'one node' ? pipes.explainUnreachable(target.name) : null;
    if (unreachableReason !== null) throw new LabError('node/not-running', unreachableReason);
    for (const { listener, port } of forwards) await listener.open(port);
    if (!followsLeader) listenOnlyWhileReachable(forwards, pipes);
    printAddresses(cli, lab, followsLeader ? `the ${target.name}` : target.name, forwards);
    await watchLabUntilAborted(cli, lab, (summary) => pipes.updateRunningNodes(summary.nodes));
  } finally {
    pipes.close();
    for (const route of leaderRoutesByPort.values()) route.close();
    for (const { listener } of forwards) listener.close();
  }
}

/** What the node argument stands for. */
interface ForwardTarget {
  readonly kind: 'one node' | 'all nodes' | 'leader';
  /** The node's name, `all`, or the leader's role as typed, e.g. `primary`. */
  readonly name: string;
  /** The nodes that get local ports. The leader can move, so its role stands here in place of a node. */
  readonly destinations: readonly string[];
}

async function resolveTarget(
  cli: CliContext,
  lab: string,
  nodeArg: string,
  firstPort: number | undefined,
): Promise<ForwardTarget> {
  if (await isLeaderRole(cli, lab, nodeArg)) return { kind: 'leader', name: nodeArg, destinations: [nodeArg] };
  const resolvedNodes = nodeArg === allNodesArgument ? [] : await resolveNodeArguments(cli, lab, [nodeArg], firstPort);
  const name = resolvedNodes[0] ?? nodeArg;
  const destinations = await listTargetNodes(cli, lab, name);
  return { kind: name === allNodesArgument ? 'all nodes' : 'one node', name, destinations };
}

/**
 * Makes each local port stop listening while its node is unreachable. A client with several addresses only tries the
 * next one if the connection is refused, not if it is accepted and then closed.
 */
function listenOnlyWhileReachable(forwards: readonly Forward[], pipes: NodePipes): void {
  // A listener is closed while it has an obstacle, i.e. a reason why its node cannot be reached.
  const updateListeners = () =>
    forwards.forEach(({ node, port, listener }) => listener.setObstacle(pipes.explainUnreachable(node, port)));
  pipes.on('change', updateListeners);
  updateListeners();
}

/**
 * Whether the node argument names the leader's role, which is followed across failovers. Any other role stays with the
 * node that has it at the start.
 */
async function isLeaderRole({ client, engine }: CliContext, lab: string, nodeArg: string): Promise<boolean> {
  if (nodeArg === allNodesArgument || isNumberedNodeName(nodeArg)) return false;
  if ((await requireLabNodes(engine, lab)).some(({ node }) => node === nodeArg)) return false;
  const { card } = await client.call('lab.recipe', { lab });
  return findRole(nodeArg, card?.databases) === 'leader';
}

/**
 * Returns the nodes to forward to. With `all`, that includes nodes that are not running.
 * @throws LabError 'input/unknown' | 'node/not-running' | 'engine/*'
 */
async function listTargetNodes({ engine }: CliContext, lab: string, target: string): Promise<readonly string[]> {
  const nodes =
    target === allNodesArgument ? await requireLabNodes(engine, lab) : [await requireRunningNode(engine, lab, target)];
  return nodes.map(({ node }) => node);
}

/** Prints the local addresses: only the address for a single port of a single node, otherwise a table. */
function printAddresses(cli: CliContext, lab: string, target: string, activeForwards: readonly Forward[]): void {
  const forwards = activeForwards.map(({ node, port, listener }) => ({ node, port, address: listener.address }));
  const [firstForward] = forwards;
  if (firstForward !== undefined && forwards.length === 1 && target !== allNodesArgument) {
    const { address, port } = firstForward;
    cli.write(`${cli.json ? formatJsonOutput('forward', { lab, ...firstForward }) : address}\n`);
    printNote(cli, `${address} leads to port ${port} of ${target}, until Ctrl-C.`);
    return;
  }
  const lines = formatTable(forwards.map(({ node, port, address }) => [address, node, String(port)]));
  cli.write(`${cli.json ? formatJsonOutput('forwards', { lab, forwards }) : lines.join('\n')}\n`);
  printNote(cli, 'These addresses lead to the ports of the nodes, until Ctrl-C.');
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
 * Passes each update of the lab's summary to `onLab`, and resolves at Ctrl-C. It subscribes to the list of labs, which,
 * unlike a lab's view, starts no observers.
 */
async function watchLabUntilAborted(
  { client, signal }: CliContext,
  lab: string,
  onLab: (summary: LabSummary) => void,
): Promise<void> {
  let unsubscribe = () => {};
  try {
    await new Promise<void>((resolve, reject) => {
      if (signal.aborted) return resolve();
      signal.addEventListener('abort', () => resolve(), { once: true });
      const onLabs = (labs: readonly LabSummary[]) => {
        const summary = labs.find(({ name }) => name === lab);
        if (summary === undefined) reject(new LabError('engine/not-found', `${lab} was destroyed.`));
        else onLab(summary);
      };
      unsubscribe = client.subscribe('labs', {}, onLabs, (error) =>
        error === null ? resolve() : reject(fromWireError(error)),
      );
    });
  } finally {
    unsubscribe();
  }
}
