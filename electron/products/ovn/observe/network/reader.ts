import type { LogicalView } from '../../../../../shared/model/logical-view.ts';
import type { LogicalNetwork, NetworkSource } from '../../../../../shared/network/network.ts';
import { findNorthdBacklog, findLaggingChassis, readNorthdVersion } from '../northd/backlog.ts';
import { SouthboundIndex, type ChassisNodeFacts } from './southbound-index.ts';
import { readNetwork } from './network.ts';
import type { TablesWatch } from './tables-watch.ts';
import { buildLogicalOutline } from './topology.ts';

/** The watched tables of one of OVN's databases, and the path of its socket in every node. */
interface WatchedDatabase {
  readonly tablesWatch: TablesWatch;
  readonly socketPath: string;
}

/** Everything that is derived from the rows of the Northbound and the Southbound. */
interface DerivedNetwork {
  readonly network: LogicalNetwork;
  /** A change that northd has not applied to the Southbound. Null if there is none, or a database does not respond. */
  readonly backlog: ReturnType<typeof findNorthdBacklog>;
  /** The chassis that have not confirmed the latest configuration. */
  readonly chassisLags: ReturnType<typeof findLaggingChassis>;
  readonly northdVersion: string | null;
}

/**
 * Converts the rows of the Northbound and the Southbound into the logical network. A lab is evaluated several times per
 * second and can have thousands of ports, so the result is memoised until one of its inputs changes.
 */
export class NetworkReader {
  #cacheKey: readonly unknown[] = [];
  #cached: (DerivedNetwork & { readonly outline: Omit<LogicalView, 'nb' | 'sb'> }) | null = null;

  constructor(
    private readonly nb: WatchedDatabase,
    private readonly sb: WatchedDatabase,
    private readonly nodeFacts: ChassisNodeFacts,
  ) {}

  /**
   * Returns the current logical network, both in full (`network`) and as the outline that a lab's view holds
   * (`logical`), and how far northd and the chassis lag behind it.
   * @param nodes the names of all nodes
   */
  read(nodes: readonly string[]): DerivedNetwork & { readonly logical: LogicalView } {
    const { nb, sb, nodeFacts } = this;
    const sources = { northbound: describeSource(nb), southbound: describeSource(sb) };
    // The tables of both databases with their revisions, whether the databases respond, and the state of each node.
    const cacheKey = [
      ...[nb, sb].flatMap(({ tablesWatch }) => [tablesWatch.tables, tablesWatch.tables.revision]),
      JSON.stringify([
        sources,
        nodes.map((node) => [node, nodeFacts.isNodeRunning(node), nodeFacts.getBfdState(node)]),
      ]),
    ];
    const hasCacheKeyChanged = cacheKey.some((keyPart, index) => keyPart !== this.#cacheKey[index]);
    if (this.#cached === null || hasCacheKeyChanged) {
      const southboundIndex = new SouthboundIndex(sb.tablesWatch.tables, nodeFacts);
      this.#cacheKey = cacheKey;
      const network = readNetwork(nb.tablesWatch.tables, southboundIndex, sources);
      this.#cached = {
        outline: { ...buildLogicalOutline(nb.tablesWatch.tables, southboundIndex), ...summariseGateways(network) },
        network,
        backlog:
          sources.northbound.answers && sources.southbound.answers
            ? findNorthdBacklog(nb.tablesWatch.tables, sb.tablesWatch.tables)
            : null,
        chassisLags: findLaggingChassis(sb.tablesWatch.tables),
        northdVersion: readNorthdVersion(sb.tablesWatch.tables),
      };
    }
    const { outline, ...derived } = this.#cached;
    return { logical: { ...outline, nb: nb.tablesWatch.observed(), sb: sb.tablesWatch.observed() }, ...derived };
  }
}

const describeSource = ({ tablesWatch, socketPath }: WatchedDatabase): NetworkSource => ({
  answers: tablesWatch.observed().answers,
  node: tablesWatch.node,
  socket: socketPath,
});

/** Lists each gateway port with the node on which it is active, and the running nodes that could take it over. */
function summariseGateways({ routers }: LogicalNetwork): Pick<LogicalView, 'gateways'> {
  const gateways = routers
    .flatMap(({ ports }) => ports.filter((port) => port.gateways.length > 0))
    .map(({ name, activeOn, gateways: gatewayChassis }) => {
      const activeNode = activeOn?.runs === true ? activeOn.node : null;
      const otherRunningChassis = gatewayChassis.filter((chassis) => chassis.runs && chassis.node !== activeNode);
      return { port: name, node: activeNode, standby: otherRunningChassis.flatMap((chassis) => chassis.node ?? []) };
    });
  return gateways.length === 0 ? {} : { gateways };
}
