import type { TunnelView } from '../../../../../shared/model/lab-network.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import type { FoundNode } from '../../../../engines/found.ts';
import { addressOn, detachedAddresses } from '../../../../engines/nodes/addresses.ts';
import { NodeSources, type WatchedNode } from '../../../../core/observers/node-sources.ts';
import { ChassisSource } from './source.ts';
import { FaultDelays } from '../daemons/delays.ts';
import type { FindQuote } from '../daemons/log-quotes.ts';
import type { ChassisContext, ChassisFacts } from './causes.ts';
import { chassisWarnings } from './warnings.ts';
import type { ObservedLab, Part } from '../../../../core/observers/observed-lab.ts';
import { SwitchSource } from './switch-source.ts';
import { TunnelProbe, type ProbedTunnel } from './tunnel-probe.ts';
import { tunnelPairs, tunnelView, type TunnelPair } from './tunnels.ts';

const geneve = { network: 'underlay', port: 6081 };

/** Where the daemons of a chassis are in a node. */
export type ChassisDaemons = ChassisContext['daemons'];

/** What the databases say about the chassis. */
export interface ChassisRegistry {
  /** The names of the chassis that the Southbound lists for a node. */
  readonly namesOn: (node: string) => readonly string[];
  /** By the name of a chassis. */
  readonly lags: ReadonlyMap<string, ChassisFacts['lag']>;
  readonly southboundWorks: boolean;
  readonly northdVersion: string | null;
  readonly remotes: string | null;
  /** False if the product says that the node is no chassis. */
  readonly isEnabled: (node: string) => boolean;
}

/** The chassis of a lab and the tunnels between them. */
export class ChassisWatch implements Part {
  readonly switches: NodeSources<SwitchSource>;
  readonly #chassis: NodeSources<ChassisSource>;
  readonly #probe: TunnelProbe;
  readonly #delays: FaultDelays;
  #closed = false;

  constructor(
    private readonly lab: ObservedLab,
    private readonly daemons: ChassisDaemons,
  ) {
    const { sockets, now, changed: onChange } = lab;
    const on = ({ id, name }: WatchedNode) => ({ sockets: sockets(id), node: name, now, onChange });
    this.switches = new NodeSources(
      (node) => new SwitchSource({ ...on(node), socket: `${daemons.database.run}/db.sock` }),
    );
    this.#chassis = new NodeSources((node) => {
      const hasDatabase = () => this.switches.of(node.name)?.answers === true;
      return new ChassisSource({ ...on(node), daemons, hasDatabase });
    });
    this.#probe = new TunnelProbe(now, onChange);
    this.#delays = new FaultDelays(lab);
  }

  follow(nodes: readonly WatchedNode[]): void {
    this.switches.set(nodes);
    this.#chassis.set(nodes);
  }

  get settled(): boolean {
    return this.lab.nodes.running.every((node) => this.switches.of(node)?.settled !== false);
  }

  /** A first result or a warning is about to come. */
  get waiting(): boolean {
    return this.#probe.deciding || this.#delays.waiting || this.#chassis.all.some(({ asking }) => asking);
  }

  /** See `ChassisView.connected`. */
  isConnected(node: string): boolean {
    return this.#chassis.of(node)?.works === true;
  }

  /** That of its ovn-controller. */
  versionOn(node: string): string | null {
    return this.#chassis.of(node)?.version ?? null;
  }

  /** See `GatewayChassis.bfd`. */
  bfdOf(node: string): 'up' | 'down' | null {
    const { nodes } = this.lab;
    const sessions = this.switches.all
      .filter((source) => source.answers && nodes.stateOf(source.node) === 'running')
      .flatMap(({ ends }) => ends.filter(({ address, bfd }) => bfd !== undefined && nodes.at(address) === node));
    if (sessions.length === 0) return null;
    return sessions.some(({ bfd }) => bfd) ? 'up' : 'down';
  }

  /** The current state. From now on the tunnels and chassis in it are tested. */
  look(
    registry: ChassisRegistry,
    find: FindQuote,
  ): { readonly tunnels: readonly TunnelView[]; readonly warnings: readonly Warning[] } {
    const { nodes, request } = this.lab;
    const ends = nodes.all.map((node) => {
      const source = this.switches.of(node.node);
      return {
        node: node.node,
        runs: node.state === 'running',
        detached: detachedAddresses(node),
        answers: source?.answers === true,
        remotes: source?.ends ?? [],
      };
    });
    const byName = new Map(nodes.all.map((node, index) => [node.node, { ...node, index }]));
    const pairs = tunnelPairs(ends, (address) => nodes.at(address));
    const probed = pairs.map((pair) => this.#probed(pair, byName));
    if (!this.#closed) this.#probe.set(probed.filter((tunnel) => tunnel !== null));
    const tunnels = pairs.map((pair, index) =>
      tunnelView(pair, this.#isCut(pair.from.node, pair.to.node) ? false : this.#crosses(probed[index] ?? null)),
    );
    const chassis = nodes.all.flatMap((found) => this.#factsOf(found, registry) ?? []);
    const { southboundWorks, northdVersion, remotes } = registry;
    // The faults of links have warnings of their own.
    const unexplained = tunnels.filter(({ from, to }) => this.lab.links.between(from, to, geneve).loss === 0);
    const picture = {
      lab: request.name,
      daemons: this.daemons,
      chassis,
      tunnels: unexplained,
      southboundWorks,
      northdVersion,
      remotes,
      find,
    };
    return { tunnels, warnings: this.#delays.round((isDue) => chassisWarnings(picture, isDue)) };
  }

  close(): void {
    this.#closed = true;
    this.#probe.close();
    this.#delays.close();
    this.#chassis.close();
    this.switches.close();
  }

  /** Null if the node is not meant to work as a chassis now. It is only checked otherwise. */
  #factsOf(found: FoundNode, { namesOn, lags, isEnabled }: ChassisRegistry): ChassisFacts | null {
    const { node, state, since, timeoutFactor = 1 } = found;
    const settings = this.switches.of(node)?.settings ?? null;
    const names = namesOn(node);
    const isMeant = isEnabled(node) && (names.length > 0 || settings?.has('ovn-remote') === true);
    const wanted = isMeant && state === 'running' && detachedAddresses(found).length === 0;
    const source = this.#chassis.of(node);
    // A check needs to know whether the database of the switch responds.
    source?.want(wanted && this.switches.of(node)?.asking !== true);
    if (!wanted) return null;
    const name = (settings === null ? names[0] : settings.get('system-id')) ?? '';
    return {
      node,
      since,
      timeoutFactor,
      fault: source?.fault ?? null,
      registered: names.includes(name),
      listedAs: names[0] ?? null,
      lag: lags.get(name) ?? null,
      settings,
      underlay: addressOn(found, 'underlay'),
      version: source?.version ?? null,
    };
  }

  #isCut(a: string, b: string): boolean {
    return this.lab.links.isCut(a, b, geneve);
  }

  #crosses(tunnel: ProbedTunnel | null): boolean | null {
    if (tunnel === null || !this.#probe.tried(tunnel.key)) return null;
    // Without its bridge an end cannot be asked, but it certainly passes no packets.
    const isAbsent = tunnel.ends.some(({ node }) => this.#chassis.of(node)?.bridge.state === 'absent');
    return isAbsent ? false : this.#probe.crosses(tunnel.key);
  }

  /** Null if the tunnel's state is known without packets, or they cannot be sent. */
  #probed(pair: TunnelPair, nodes: ReadonlyMap<string, FoundNode & { readonly index: number }>): ProbedTunnel | null {
    if (tunnelView(pair, true).state !== 'up' || this.#isCut(pair.from.node, pair.to.node)) return null;
    const [a, b] = pair.reports.flatMap(({ by, port, address }) => {
      const [node, bridge] = [nodes.get(by), this.#chassis.of(by)?.bridge];
      if (node === undefined || bridge === undefined || port === null) return [];
      return [{ ...node, bridge, port, key: [node.id, node.since, port, address].join(' ') }];
    });
    if (a === undefined || b === undefined) return null;
    // Tunnels between neighbours come first, so that every node of a large lab is soon in a test.
    const rank = Math.abs(a.index - b.index);
    return {
      key: `${a.key} ${b.key}`,
      ends: [a, b],
      rank,
      timeoutFactor: Math.max(a.timeoutFactor ?? 1, b.timeoutFactor ?? 1),
    };
  }
}
