import type { TunnelView } from '../../../../../shared/model/lab-network.ts';
import type { ChassisView } from '../../../../../shared/model/logical-view.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import type { FoundNode } from '../../../../engines/found-resources.ts';
import { findNodeAddress, listDetachedAddresses } from '../../../../engines/nodes/addresses.ts';
import { NodeSources, type WatchedNode } from '../../../../core/observers/node-sources.ts';
import { ChassisSource } from './source.ts';
import { FaultDelays } from '../daemons/delays.ts';
import { findNoQuote, type FindQuote } from '../daemons/log-quotes.ts';
import type { ChassisContext, ChassisFacts } from './facts.ts';
import { listChassisWarnings } from './warnings.ts';
import type { ObservedLab, ObserverPart } from '../../../../core/observers/observed-lab.ts';
import { SwitchSource } from './switch-source.ts';
import { findWorkloadMtu } from './mtu.ts';
import { TunnelProbe, type Passage, type ProbedTunnel } from './tunnel-probe.ts';
import { listTunnelPairs, buildTunnelView, type TunnelPair } from './tunnels.ts';

const geneveTraffic = { network: 'underlay', port: 6081 };

/** The locations of a chassis's daemons within its node. */
export type ChassisDaemons = ChassisContext['daemons'];

/** What OVN's databases and the product report about the chassis. */
export interface ChassisRegistry {
  /** Returns the chassis that the Southbound lists for a node. */
  readonly listChassis: (node: string) => readonly Pick<ChassisView, 'name' | 'encapIp'>[];
  /**
   * For each chassis that lags behind the Southbound, the configuration sequence number (`nb_cfg`) that it has
   * confirmed, by chassis name.
   */
  readonly chassisLags: ReadonlyMap<string, ChassisFacts['laggingCfg']>;
  readonly southboundWorks: boolean;
  readonly northdVersion: string | null;
  /** The addresses of the Southbound to which a chassis should connect, or null if they are unknown. */
  readonly expectedSouthboundAddresses: string | null;
  /** Whether the product reports that the node is a chassis. Null if it does not say. */
  readonly isChassisEnabled: (node: string) => boolean | null;
}

/**
 * Observes the chassis of a lab and the tunnels between them. Each node has two sources: a `SwitchSource` monitors the
 * database of Open vSwitch, which has the chassis's settings and tunnel ends, and a `ChassisSource` polls its daemons.
 * A tunnel can look configured and still be broken, so the `TunnelProbe` tests it with packets.
 */
export class ChassisWatch implements ObserverPart {
  readonly switches: NodeSources<SwitchSource>;
  readonly #chassisSources: NodeSources<ChassisSource>;
  readonly #probe: TunnelProbe;
  readonly #warningDebouncer: FaultDelays;
  #isClosed = false;

  constructor(
    private readonly lab: ObservedLab,
    private readonly daemons: ChassisDaemons,
  ) {
    const { getSockets, now, reportChange: onChange } = lab;
    const buildSourceOptions = ({ id, name }: WatchedNode) => ({ sockets: getSockets(id), node: name, now, onChange });
    this.switches = new NodeSources(
      (node) => new SwitchSource({ ...buildSourceOptions(node), socket: `${daemons.database.runFolder}/db.sock` }),
    );
    this.#chassisSources = new NodeSources((node) => {
      const hasDatabase = () => this.switches.get(node.name)?.answers === true;
      return new ChassisSource({ ...buildSourceOptions(node), daemons, isDatabaseResponding: hasDatabase });
    });
    this.#probe = new TunnelProbe(now, onChange, lab.pace);
    this.#warningDebouncer = new FaultDelays(lab);
  }

  follow(nodes: readonly WatchedNode[]): void {
    this.switches.syncWithNodes(nodes);
    this.#chassisSources.syncWithNodes(nodes);
  }

  get settled(): boolean {
    return this.lab.nodes.runningNames.every((node) => this.switches.get(node)?.settled !== false);
  }

  /**
   * Whether a first result (of a tunnel test, or of a chassis's initial poll) or a debounced warning is still
   * outstanding.
   */
  get waiting(): boolean {
    return (
      this.#probe.isResultPending ||
      this.#warningDebouncer.waiting ||
      this.#chassisSources.all.some(({ asking }) => asking)
    );
  }

  /** Whether the node's ovn-controller is connected to the Southbound, and its daemons have no fault. */
  isConnected(node: string): boolean {
    return this.#chassisSources.get(node)?.isHealthy === true;
  }

  /** Returns the version of a node's ovn-controller, or null if it is unknown. */
  getVersion(node: string): string | null {
    return this.#chassisSources.get(node)?.version ?? null;
  }

  /** Returns the state of the other nodes' BFD sessions to this node: `up` if any works, and null if there are none. */
  getBfdState(node: string): 'up' | 'down' | null {
    const { nodes } = this.lab;
    const sessions = this.switches.all
      .filter((source) => source.answers && nodes.getState(source.node) === 'running')
      .flatMap(({ tunnelEnds }) =>
        tunnelEnds.filter(
          ({ remoteAddress, isBfdUp }) => isBfdUp !== undefined && nodes.findNameByAddress(remoteAddress) === node,
        ),
      );
    if (sessions.length === 0) return null;
    return sessions.some(({ isBfdUp }) => isBfdUp) ? 'up' : 'down';
  }

  /**
   * Returns the current tunnels and the warnings about chassis. It also updates which tunnels are tested, and which
   * chassis are polled.
   */
  evaluate(
    registry: ChassisRegistry,
    findLogQuote: FindQuote,
  ): { readonly tunnels: readonly TunnelView[] } & Record<'warnings' | 'unconfirmed', readonly Warning[]> {
    const { nodes, request } = this.lab;
    const tunnels = this.#evaluateTunnels();
    const chassis = nodes.all.flatMap((foundNode) => this.#collectFacts(foundNode, registry) ?? []);
    const { southboundWorks, northdVersion, expectedSouthboundAddresses } = registry;
    // Tunnels over a link with injected packet loss are left out, because link faults have warnings of their own.
    const tunnelsWithoutInjectedLoss = tunnels.filter(
      ({ from, to }) => this.lab.links.getQuality(from, to, geneveTraffic).loss === 0,
    );
    const warningInputs = {
      labName: request.name,
      labNodes: nodes.all,
      daemons: this.daemons,
      allChassis: chassis,
      tunnels: tunnelsWithoutInjectedLoss,
      southboundWorks,
      northdVersion,
      southboundRemotes: expectedSouthboundAddresses,
      findQuote: findLogQuote,
    };
    // `isDue` tells whether a problem has lasted long enough for a warning.
    return {
      tunnels,
      warnings: this.#warningDebouncer.runRound((isDue) => listChassisWarnings(warningInputs, isDue)),
      unconfirmed: this.#warningDebouncer.suppose((isDue) =>
        listChassisWarnings({ ...warningInputs, findQuote: findNoQuote }, isDue),
      ),
    };
  }

  close(): void {
    this.#isClosed = true;
    this.#probe.close();
    this.#warningDebouncer.close();
    this.#chassisSources.close();
    this.switches.close();
  }

  /** Tells the probe which tunnels to test from now on, and returns all tunnels with the results so far. */
  #evaluateTunnels(): readonly TunnelView[] {
    const { nodes } = this.lab;
    const tunnelEndsByNode = nodes.all.map((node) => {
      const source = this.switches.get(node.node);
      return {
        node: node.node,
        isRunning: node.state === 'running',
        detachedAddresses: listDetachedAddresses(node),
        answers: source?.answers === true,
        tunnelEnds: source?.tunnelEnds ?? [],
      };
    });
    const getMtu = ({ node }: FoundNode) => findWorkloadMtu(this.switches.get(node)?.interfaces ?? []);
    const nodesByName = new Map(nodes.all.map((node, index) => [node.node, { ...node, index, mtu: getMtu(node) }]));
    // A pair is two nodes of which at least one has a tunnel end towards the other.
    const pairs = listTunnelPairs(tunnelEndsByNode, (address) => nodes.findNameByAddress(address));
    const probedTunnels = pairs.map((pair) => this.#buildProbedTunnel(pair, nodesByName));
    if (!this.#isClosed) this.#probe.setTunnels(probedTunnels.filter((tunnel) => tunnel !== null));
    return pairs.map((pair, index) => {
      const isCut = this.#isCut(pair.from.node, pair.to.node);
      const probed = probedTunnels[index] ?? null;
      const passage = isCut ? 'none' : this.#getPassage(probed);
      const view = buildTunnelView(pair, passage && passage !== 'none');
      const mtu = Math.max(0, ...(probed?.ends ?? []).map((end) => end.mtu));
      return passage === 'small' && mtu > 0 ? { ...view, lostPacketBytes: mtu } : view;
    });
  }

  /**
   * Collects the facts about a node's chassis, and switches the polling of its daemons on or off. Returns null if the
   * node is not a chassis, does not run, or is cut.
   */
  #collectFacts(
    foundNode: FoundNode,
    { listChassis, chassisLags, isChassisEnabled }: ChassisRegistry,
  ): ChassisFacts | null {
    const { node, state, since, timeoutFactor = 1 } = foundNode;
    const settings = this.switches.get(node)?.settings ?? null;
    const listedNames = listChassis(node).map(({ name }) => name);
    // Unless the product says, a node is a chassis if the Southbound lists it, or if it has an `ovn-remote`.
    const isChassis = isChassisEnabled(node) ?? (listedNames.length > 0 || settings?.has('ovn-remote') === true);
    const shouldPoll = isChassis && state === 'running' && listDetachedAddresses(foundNode).length === 0;
    const source = this.#chassisSources.get(node);
    // A poll of the daemons needs to know whether Open vSwitch's database responds, so wait for that first.
    const isSwitchPending = this.switches.get(node)?.asking === true;
    source?.setEnabled(shouldPoll && !isSwitchPending);
    if (!shouldPoll) return null;
    // The chassis's own name is its `system-id`. While the settings are unknown, the Southbound's name is assumed.
    const name = (settings === null ? listedNames[0] : settings.get('system-id')) ?? '';
    return {
      node,
      since,
      timeoutFactor,
      fault: source?.fault ?? null,
      isRegistered: listedNames.includes(name),
      nameInSouthbound: listedNames[0] ?? null,
      encapIpInSouthbound: listChassis(node)[0]?.encapIp,
      laggingCfg: chassisLags.get(name) ?? null,
      settings,
      interfaces: this.switches.get(node)?.interfaces ?? [],
      underlayAddress: findNodeAddress(foundNode, 'underlay'),
      version: source?.version ?? null,
    };
  }

  #isCut(a: string, b: string): boolean {
    return this.lab.links.isCut(a, b, geneveTraffic);
  }

  /** Returns which packets cross a tunnel. Null if the tunnel is not tested, or has no result yet. */
  #getPassage(tunnel: ProbedTunnel | null): Passage | null {
    if (tunnel === null || !this.#probe.hasBeenTested(tunnel.key)) return null;
    // An end without its bridge certainly passes no packets, although a test cannot show that.
    const lacksBridge = tunnel.ends.some(({ node }) => this.#chassisSources.get(node)?.bridge.state === 'absent');
    return lacksBridge ? 'none' : this.#probe.getPassage(tunnel.key);
  }

  /**
   * Returns what the probe needs to test the tunnel between a pair of nodes. Returns null if no test is needed or
   * possible.
   * @param nodes the lab's nodes by name, each with its `index` in the lab's list, and its workloads' `mtu`
   */
  #buildProbedTunnel(
    pair: TunnelPair,
    nodes: ReadonlyMap<string, FoundNode & { readonly index: number; readonly mtu: number }>,
  ): ProbedTunnel | null {
    // A test is pointless if even a successful one would not make the tunnel `up`, e.g. because a node is stopped.
    const isUpIfPacketsCross = buildTunnelView(pair, /* carriesPackets */ true).state === 'up';
    if (!isUpIfPacketsCross || this.#isCut(pair.from.node, pair.to.node)) return null;
    // Large frames would use up a limited rate, and a delay or loss would make it seem that only they are lost.
    const [from, to] = [pair.from.node, pair.to.node];
    const isSlow = this.lab.links.isSlow(from, to, geneveTraffic) || this.lab.links.isSlow(to, from, geneveTraffic);
    const [firstEnd, secondEnd] = pair.ends.flatMap(({ reportingNode, openFlowPort, remoteAddress }) => {
      const node = nodes.get(reportingNode);
      const bridge = this.#chassisSources.get(reportingNode)?.bridge;
      if (node === undefined || bridge === undefined || openFlowPort === null) return [];
      // The probe stores its results under the keys of both ends. A key changes when the node is replaced or restarted
      // (`since`), or when the end is reconfigured, so that an outdated result is not used.
      const key = [node.id, node.since, openFlowPort, remoteAddress].join(' ');
      return [{ ...node, bridge, port: openFlowPort, mtu: isSlow ? 0 : node.mtu, key }];
    });
    if (firstEnd === undefined || secondEnd === undefined) return null;
    // Tunnels with a lower rank are tested first. Those between nodes that are adjacent in the lab's list have the
    // lowest, so that every node of a large lab is soon covered by a test.
    const rank = Math.abs(firstEnd.index - secondEnd.index);
    return {
      key: `${firstEnd.key} ${secondEnd.key}`,
      ends: [firstEnd, secondEnd],
      rank,
      timeoutFactor: Math.max(firstEnd.timeoutFactor ?? 1, secondEnd.timeoutFactor ?? 1),
    };
  }
}
