import type { LogicalView } from '../../../../../shared/model/logical-view.ts';
import type { LogicalNetwork, NetworkSource } from '../../../../../shared/network/network.ts';
import { findNorthdBacklog, findLaggingChassis, readNorthdVersion } from '../northd/backlog.ts';
import { SouthboundIndex, type ChassisNodeFacts } from './southbound-index.ts';
import { readNetwork } from './network.ts';
import type { TablesWatch } from './tables-watch.ts';
import { buildLogicalOutline } from './topology.ts';

/** The contents of one of OVN's databases, and the path of its socket in every node. */
interface Contents {
  readonly watch: TablesWatch;
  readonly socket: string;
}

/** Everything that is derived from the rows of the Northbound and the Southbound. */
interface DerivedNetwork {
  readonly network: LogicalNetwork;
  /** A change that northd has not applied to the Southbound. Null if there is none, or a database does not respond. */
  readonly backlog: ReturnType<typeof findNorthdBacklog>;
  /** The chassis that have not confirmed the latest configuration. */
  readonly lags: ReturnType<typeof findLaggingChassis>;
  readonly northdVersion: string | null;
}

/**
 * Converts the rows of the Northbound and the Southbound into the logical network. A lab is evaluated several times per
 * second and can have thousands of ports, so the result is memoised until one of its inputs changes.
 */
export class NetworkReader {
  #inputs: readonly unknown[] = [];
  #cached: (DerivedNetwork & { readonly outline: Omit<LogicalView, 'nb' | 'sb'> }) | null = null;

  constructor(
    private readonly nb: Contents,
    private readonly sb: Contents,
    private readonly facts: ChassisNodeFacts,
  ) {}

  /**
   * Returns the current logical network, and how far northd and the chassis lag behind it.
   * @param nodes the names of all nodes
   */
  read(nodes: readonly string[]): DerivedNetwork & { readonly logical: LogicalView } {
    const { nb, sb, facts } = this;
    const sources = { northbound: describeSource(nb), southbound: describeSource(sb) };
    // The cache key: the tables of both databases with their revisions, and the facts that come from elsewhere.
    const inputs = [
      ...[nb, sb].flatMap(({ watch }) => [watch.tables, watch.tables.revision]),
      JSON.stringify([sources, nodes.map((node) => [node, facts.runs(node), facts.bfdOf(node)])]),
    ];
    const haveInputsChanged = inputs.some((input, index) => input !== this.#inputs[index]);
    if (this.#cached === null || haveInputsChanged) {
      const southboundIndex = new SouthboundIndex(sb.watch.tables, facts);
      this.#inputs = inputs;
      const network = readNetwork(nb.watch.tables, southboundIndex, sources);
      this.#cached = {
        outline: { ...buildLogicalOutline(nb.watch.tables, southboundIndex), ...summariseGateways(network) },
        network,
        backlog:
          sources.northbound.answers && sources.southbound.answers
            ? findNorthdBacklog(nb.watch.tables, sb.watch.tables)
            : null,
        lags: findLaggingChassis(sb.watch.tables),
        northdVersion: readNorthdVersion(sb.watch.tables),
      };
    }
    const { outline, ...derived } = this.#cached;
    return { logical: { ...outline, nb: nb.watch.observed(), sb: sb.watch.observed() }, ...derived };
  }
}

const describeSource = ({ watch, socket }: Contents): NetworkSource => ({
  answers: watch.observed().answers,
  node: watch.node,
  socket,
});

/** Lists each gateway port with the node on which it is active, and the running nodes that could take it over. */
function summariseGateways({ routers }: LogicalNetwork): Pick<LogicalView, 'gateways'> {
  const gateways = routers
    .flatMap(({ ports }) => ports.filter((port) => port.gateways.length > 0))
    .map(({ name, activeOn, gateways: gatewayChassis }) => {
      const node = activeOn?.runs === true ? activeOn.node : null;
      const otherRunningChassis = gatewayChassis.filter((chassis) => chassis.runs && chassis.node !== node);
      return { port: name, node, standby: otherRunningChassis.flatMap((chassis) => chassis.node ?? []) };
    });
  return gateways.length === 0 ? {} : { gateways };
}
