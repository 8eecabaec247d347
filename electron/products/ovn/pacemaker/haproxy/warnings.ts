import type { Warning } from '../../../../../shared/model/warning.ts';
import { actionRemedy, type Advice } from '../../../../../shared/verdict/remedy.ts';
import { formatList } from '../../../../../shared/text/sentences.ts';
import type { HasPersisted } from '../../../../core/observers/problem-debouncer.ts';
import { statsSocket, type WatchedServer } from './balancer-source.ts';
import { describeBalancerProblem, type HaproxyBackend, type BalancerFacts } from './facts.ts';

/**
 * How long each problem must persist before it is reported.
 * HAProxy has one *backend* for each database, and sends clients to those of its servers that are UP. Normally only the
 * promoted server passes the check, so exactly one is UP. A server is marked as DOWN after two failed checks, and as UP
 * after one good check. A check without a response takes 2 s. So during a failover, the old and the new server can both
 * be UP for 5 s. When HAProxy starts, all servers are UP.
 */
const debounceMs = { noServerUp: 500, wrongServerUp: 4000, severalServersUp: 6000 };

export interface BalancerWarningFacts {
  readonly balancer: BalancerFacts;
  readonly backends: readonly HaproxyBackend[];
  /** The nodes that are promoted according to Pacemaker, or null if that is unknown. */
  readonly promotedNodes: readonly string[] | null;
}

/**
 * Returns the warnings about a load balancer, and about differences between its view and Pacemaker's.
 * @param hasPersisted records that the problem with this key exists now, and returns whether it has lasted this long
 */
export function listBalancerWarnings(facts: BalancerWarningFacts, hasPersisted: HasPersisted): readonly Warning[] {
  const problem = describeBalancerProblem(facts.balancer);
  return problem === null ? listBackendWarnings(facts, hasPersisted) : [unavailableWarning(facts.balancer, problem)];
}

/**
 * Warns about each backend in which no server is UP, several are, or the one that is UP is not the one that Pacemaker
 * has promoted.
 */
function listBackendWarnings(
  { balancer, backends, promotedNodes }: BalancerWarningFacts,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const { node, answers, lastKnownBackends } = balancer;
  if (!answers) return [];
  return backends.flatMap((backend): readonly Warning[] => {
    const servers = lastKnownBackends.find(({ name }) => name === backend.name)?.servers;
    if (servers === undefined) return [];
    const upServers = servers.filter((server) => server.isUp);
    const facts: BackendFacts = { balancerNode: node, backend, servers, upServers, promotedNodes };
    if (upServers.length === 0) return warnOfNoServer(facts, hasPersisted);
    if (upServers.length > 1) return warnOfSeveralServers(facts, hasPersisted);
    return warnIfWrongServer(facts, hasPersisted);
  });
}

/** The state of one backend. Its servers are named after their nodes. */
interface BackendFacts {
  readonly balancerNode: string;
  readonly backend: HaproxyBackend;
  readonly servers: readonly WatchedServer[];
  readonly upServers: readonly WatchedServer[];
  readonly promotedNodes: readonly string[] | null;
}

function warnOfNoServer(
  { balancerNode: node, backend, servers, promotedNodes }: BackendFacts,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const { name, database, databaseShortName } = backend;
  if (!hasPersisted(`${name} none`, debounceMs.noServerUp)) return [];
  // `MAINT` means that a server was disabled by hand, in which case its last check is irrelevant.
  const describeCheck = ({ status, lastCheckResult }: WatchedServer) =>
    status === 'MAINT' ? status : (lastCheckResult ?? status);
  const checks = servers.map((server) => `${server.name} ${describeCheck(server)}`).join(', ');
  const message = `${node} has no server for ${databaseShortName} (${checks}), so clients cannot connect.`;
  const disabledPromotedServer = servers.find(
    (server) => server.status === 'MAINT' && promotedNodes?.includes(server.name) === true,
  );
  const advice =
    disabledPromotedServer === undefined
      ? { fix: 'Check in `pcs status` why no server is promoted.' }
      : adviseCommandOnNode(
          node,
          `${disabledPromotedServer.name} is promoted, but disabled in HAProxy. Enable it`,
          formatSocketCommand(`enable server ${name}/${disabledPromotedServer.name}`),
        );
  return [{ code: 'balancer/no-server', message, ...advice, node, subjects: promotedNodes ?? [], peers: [], database }];
}

/** Warns if the only server that is UP is not the one that Pacemaker has promoted. */
function warnIfWrongServer(
  { balancerNode: node, backend, upServers, promotedNodes }: BackendFacts,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const { name, database, databaseShortName } = backend;
  const upNames = upServers.map((server) => server.name);
  const isAnotherPromoted = promotedNodes !== null && promotedNodes.length === 1 && promotedNodes[0] !== upNames[0];
  if (!isAnotherPromoted) return [];
  if (!hasPersisted(`${name} differs`, debounceMs.wrongServerUp)) return [];
  const message = `${node} sends clients of ${databaseShortName} to ${formatList(upNames)}, but Pacemaker promoted ${formatList(promotedNodes)}.`;
  const fix = 'Compare `pcs status` with `show stat` of HAProxy.';
  return [{ code: 'balancer/differs', message, fix, node, subjects: [...upNames, ...promotedNodes], database }];
}

function warnOfSeveralServers(
  { balancerNode: node, backend, upServers, promotedNodes }: BackendFacts,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const { name, database, databaseShortName } = backend;
  const explanation = explainSeveralServers(name, upServers, promotedNodes, hasPersisted);
  if (explanation === null) return [];
  const upNames = upServers.map((server) => server.name);
  const message = `${node} considers ${formatList(upNames)} active in ${databaseShortName}, and sends clients to each in turn. ${explanation.text}`;
  return [{ code: 'balancer/several-servers', message, ...explanation.advice, node, subjects: upNames, database }];
}

/**
 * Explains why several servers of a backend are UP. There are three cases: the check only connects; several servers
 * accept writes (split brain); or HAProxy has not noticed a change yet. Returns null while the state may still be part
 * of a failover, or of HAProxy's start.
 */
function explainSeveralServers(
  backend: string,
  upServers: readonly WatchedServer[],
  promotedNodes: readonly string[] | null,
  hasPersisted: HasPersisted,
): { readonly text: string; readonly advice: Advice } | null {
  // `L4OK` is the result of a check that only connects. `L7OK` means that the server has accepted the test write.
  if (upServers.every(({ lastCheckResult }) => lastCheckResult === 'L4OK')) {
    const text = 'Its check only opens a connection, which standbys also accept. They refuse the writes of clients.';
    return {
      text,
      advice: { fix: 'Use a check that only the active server passes', remedies: [actionRemedy('transact-check')] },
    };
  }
  // A server's last check may be from before a failover. So several writable servers only count as a split brain if
  // that persists, or Pacemaker confirms it.
  const writableServers = upServers.filter(({ lastCheckResult }) => lastCheckResult === 'L7OK').map(({ name }) => name);
  const haveStayedWritable = hasPersisted(
    `${backend} accepts writes ${writableServers.join(' ')}`,
    debounceMs.severalServersUp,
  );
  const areSeveralPromoted = writableServers.filter((name) => promotedNodes?.includes(name)).length > 1;
  if (writableServers.length > 1 && (haveStayedWritable || areSeveralPromoted)) {
    const text = `${writableServers.length === 2 ? 'Both accept' : `${formatList(writableServers)} accept`} writes: the database is split.`;
    return { text, advice: { fix: 'Demote one of them.' } };
  }
  if (!hasPersisted(`${backend} several`, debounceMs.severalServersUp)) return null;
  return {
    text: compareWithPacemaker(upServers, promotedNodes),
    advice: { fix: 'Compare `pcs status` with `show stat` of HAProxy.' },
  };
}

/**
 * Says which servers Pacemaker has promoted, and lists HAProxy's status of the others that are UP, or of all if there
 * are no others. E.g. `Pacemaker promoted node-2: HAProxy has not noticed yet (node-1 UP L7OK).`
 */
function compareWithPacemaker(upServers: readonly WatchedServer[], promotedNodes: readonly string[] | null): string {
  const unpromotedServers = upServers.filter(({ name }) => promotedNodes?.includes(name) !== true);
  const statuses = (unpromotedServers.length > 0 ? unpromotedServers : upServers)
    .map(({ name, status, lastCheckResult }) => `${name} ${formatStatus(status, lastCheckResult)}`)
    .join(', ');
  if (promotedNodes === null) return `It is unknown which of them Pacemaker promoted (${statuses}).`;
  if (promotedNodes.length === 0) return `Pacemaker promoted none of them (${statuses}).`;
  const delayNote = promotedNodes.length === 1 ? ': HAProxy has not noticed yet' : '';
  return `Pacemaker promoted ${formatList(promotedNodes)}${delayNote} (${statuses}).`;
}

const formatStatus = (status: string, check: string | null): string => (check === null ? status : `${status} ${check}`);

const formatSocketCommand = (request: string): string => `echo '${request}' | socat - ${statsSocket}`;

const adviseCommandOnNode = (node: string, instruction: string, command: string): Advice => ({
  fix: `${instruction}, on ${node}: \`${command}\``,
  remedies: [{ do: 'type', node, command }],
});

const unavailableWarning = (balancer: BalancerFacts, problem: string): Warning => ({
  code: 'balancer/away',
  message: `${balancer.node} ${problem}, so clients cannot reach the databases, and standbys do not replicate.`,
  ...suggestBalancerRepair(balancer),
  node: balancer.node,
});

function suggestBalancerRepair({
  node,
  state,
  cut,
  configError,
  isHaproxyStopped,
  startCommand,
}: BalancerFacts): Advice {
  if (state === null || state === 'gone')
    return { fix: 'Finish the lab, which creates the node again.', remedies: [{ do: 'finish' }] };
  if (cut) return { fix: `Reconnect ${node}` };
  if (state !== 'running') return { fix: `${state === 'paused' ? 'Resume' : 'Start'} ${node}` };
  if (configError != null)
    return {
      fix: `It cannot start with this configuration. Correct the error first. Then, on ${node}: \`${startCommand}\``,
      quote: configError,
    };
  return isHaproxyStopped
    ? adviseCommandOnNode(node, 'If it does not start, its log says why. Start it', startCommand)
    : { fix: `Restart ${node}.`, remedies: [{ do: 'restart', nodes: [node] }] };
}
