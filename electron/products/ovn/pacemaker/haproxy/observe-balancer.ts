import type { EntitiesView } from '../../../../../shared/model/entity.ts';
import type { Millis, Observed } from '../../../../../shared/model/observed.ts';
import { getQuorum } from '../../../../../shared/verdict/quorum.ts';
import type { DatabaseOutage } from '../../../../../shared/model/database.ts';
import { formatList } from '../../../../../shared/text/sentences.ts';
import type { FoundNode } from '../../../../engines/found-resources.ts';
import { getAuxiliaryRole } from '../../../../engines/labels.ts';
import type { NodeSources } from '../../../../core/observers/node-sources.ts';
import type { ObservedLab, OpenWatch, ProductWatch } from '../../../../core/observers/observed-lab.ts';
import type { Observations } from '../../../../core/observers/observer.ts';
import { toObserved } from '../../../../core/observers/poll-nodes.ts';
import { BalancerSource } from './balancer-source.ts';
import { HaproxyConfigCheck } from './config-check.ts';
import { buildBackendEntities } from './entities.ts';
import type { HaproxyBackend, BalancerFacts } from './facts.ts';
import { formatServiceCommand, type KnownNodes } from '../../../../core/recipes/service-commands.ts';
import { listBalancerWarnings } from './warnings.ts';

export interface BalancerWatchOptions {
  /**
   * The name of the balancer's node. An auxiliary node is named after its role, so its role label has this value too.
   */
  readonly node: string;
  /** Each backend is the group of servers to which HAProxy forwards the clients of one database. */
  readonly backends: readonly HaproxyBackend[];
  /** The Pacemaker resource of the databases. HAProxy must only send clients to the node on which it is promoted. */
  readonly resource: string;
  /** Creates the observer of the cluster behind the balancer. */
  readonly openClusterWatch: OpenWatch;
}

/**
 * Observes a lab whose clients reach a Pacemaker cluster through HAProxy, which runs on a node of its own. The
 * cluster's usual observer watches all other nodes. To its observations, this one adds:
 * - an `outage` of each database that works, but to which HAProxy does not lead the clients;
 * - HAProxy's backends, as entities;
 * - the balancer's node, in the maps of each node's `services` and of whether it `answers`;
 * - warnings about HAProxy. `hasPersisted` holds a warning back until its problem has lasted for a while.
 */
export function watchBalancer(
  lab: ObservedLab,
  { node, backends, resource, openClusterWatch }: BalancerWatchOptions,
): ProductWatch {
  const isBalancer = ({ labels }: FoundNode) => getAuxiliaryRole(labels) === node;
  // The only source polls HAProxy's statistics on the balancer's node.
  const sources = lab.openSources((options) => new BalancerSource(options), isBalancer);
  const observeCluster = lab.nestWatch(openClusterWatch, (foundNode) => !isBalancer(foundNode));
  const configCheck = lab.addPart(new HaproxyConfigCheck(lab, node));
  return {
    getObservations: (hasPersisted) => {
      const cluster = observeCluster();
      const facts = collectFacts(node, sources, lab.nodes.all);
      const balancer = {
        ...facts,
        configError: configCheck.findError(facts.state === 'running' && facts.isHaproxyStopped),
      };
      const balancerObservation = toObserved('show stat of HAProxy', balancer);
      const databases = cluster.databases.map((database) => withBalancerOutage(database, balancer, backends));
      const promotedNodes = listPromotedNodes(cluster, resource);
      return {
        ...cluster,
        databases,
        entities: mergeEntities(
          cluster.entities ?? null,
          balancerObservation,
          buildBackendEntities(balancer, backends),
        ),
        services: new Map([...cluster.services, [node, balancer.answers ? ['haproxy'] : []]]),
        answers: new Map([...cluster.answers, [node, balancerObservation]]),
        warnings: [...listBalancerWarnings({ balancer, backends, promotedNodes }, hasPersisted), ...cluster.warnings],
      };
    },
  };
}

/** Adds an outage to a database if the balancer keeps clients from its active server. */
function withBalancerOutage(
  database: Observations['databases'][number],
  balancer: BalancerFacts,
  backends: readonly HaproxyBackend[],
): Observations['databases'][number] {
  const backend = backends.find((one) => one.database === database.id);
  if (backend === undefined) return database;
  const outage = diagnoseBalancerOutage(balancer, backend, getQuorum(database).leader);
  return outage === null ? database : { ...database, outage };
}

/** Collects the state of the balancer's container from the engine, and that of HAProxy from its source. */
function collectFacts(node: string, sources: NodeSources<BalancerSource>, labNodes: KnownNodes): BalancerFacts {
  const [balancerNode] = sources.nodes;
  const source = sources.get(node);
  const isRunning = balancerNode?.state === 'running';
  const disconnectedAddresses = balancerNode?.disconnectedAddresses ?? [];
  return {
    node,
    state: balancerNode?.state ?? null,
    cut: disconnectedAddresses.length > 0,
    answers: isRunning && source?.answers === true,
    // A late response counts like an outstanding first one, because HAProxy may only be slow.
    asking: sources.isAwaitingFirstResponse(node) || (isRunning && source?.isResponseLate === true),
    isHaproxyStopped: source?.isHaproxyStopped === true,
    startCommand: formatServiceCommand(labNodes, node, 'start', { unit: 'haproxy', runitName: 'haproxy' }),
    lastAnswerAt: source?.lastAnswerAt ?? null,
    lastKnownBackends: source?.backends ?? [],
  };
}

/** Lists the nodes on which Pacemaker has promoted the resource, or returns null while that is unknown. */
function listPromotedNodes({ entities }: Observations, resource: string): readonly string[] | null {
  if (entities?.answers !== true) return null;
  const placements = entities.entities.find(({ name }) => name === resource)?.on ?? [];
  return placements.filter(({ state }) => state === 'Promoted').map(({ node }) => node);
}

/**
 * Combines the entities (displayed objects, such as resources and backends) of the cluster and of the balancer. The
 * result counts as responding if either of the two responds. The entities of the other one then report their own state
 * as unknown.
 */
function mergeEntities(
  clusterEntities: EntitiesView | null,
  balancerObservation: Observed,
  balancerEntities: EntitiesView['entities'],
): EntitiesView {
  const observations = clusterEntities === null ? [balancerObservation] : [clusterEntities, balancerObservation];
  const respondingObservations = observations.filter(({ answers }) => answers);
  const reportedObservations = respondingObservations.length > 0 ? respondingObservations : observations;
  const responseTimes = reportedObservations.flatMap(({ observedAt }): readonly Millis[] =>
    observedAt === null ? [] : [observedAt],
  );
  return {
    source: reportedObservations.map(({ source }) => source).join(', '),
    observedAt: responseTimes.length === 0 ? null : Math.max(...responseTimes),
    answers: respondingObservations.length > 0,
    entities: [...(clusterEntities?.entities ?? []), ...balancerEntities],
  };
}

/**
 * Diagnoses why clients cannot write to a database through the balancer, although a server is active. Returns null if:
 * - HAProxy sends all clients to the active server;
 * - no server is active;
 * - HAProxy does not report this backend;
 * - HAProxy is unresponsive or cut, which has a warning of its own.
 */
export function diagnoseBalancerOutage(
  facts: BalancerFacts,
  { name, databaseShortName }: HaproxyBackend,
  activeNode: string | null,
): DatabaseOutage | null {
  const servers = facts.lastKnownBackends.find((one) => one.name === name)?.servers;
  if (activeNode === null || servers === undefined || !facts.answers || facts.cut) return null;
  const nodesUp = servers.filter((server) => server.isUp).map((server) => server.name);
  if (nodesUp.length === 0) return { why: `${facts.node} has no server for ${databaseShortName}` };
  const inactiveNodesUp = nodesUp.filter((node) => node !== activeNode);
  if (inactiveNodesUp.length === 0) return null;
  const affectsOnlySomeClients = inactiveNodesUp.length < nodesUp.length;
  const why = `${facts.node} ${affectsOnlySomeClients ? 'also ' : ''}sends clients to ${formatList(inactiveNodesUp)}, but only ${activeNode} is active`;
  return { why, ...(affectsOnlySomeClients ? { partly: true as const } : {}) };
}
