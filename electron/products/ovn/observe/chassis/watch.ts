import { dirname } from 'node:path/posix';
import type { TunnelView, Warning } from '../../../../../shared/model/lab.ts';
import type { FoundNode } from '../../../../engines/engine.ts';
import { detachedAddresses } from '../../../../nodes/addresses.ts';
import { NodeSources, type WatchedNode } from '../../../../observe/node-sources.ts';
import { ChassisSource } from './source.ts';
import { ChassisDelays } from './delays.ts';
import { chassisWarnings } from './warnings.ts';
import type { ObservedLab, Part } from '../../../../observe/observed-lab.ts';
import { SwitchSource } from './switch-source.ts';
import { TunnelProbe, type ProbedTunnel } from './tunnel-probe.ts';
import { tunnelPairs, tunnelView, type TunnelPair } from './tunnels.ts';

/** Where the daemons of a chassis are in a node. */
export interface ChassisPaths {
  /** The socket of the node's own Open_vSwitch database. */
  readonly ovsSocket: string;
  /** The folder with the pid file of ovn-controller. */
  readonly ovnRun: string;
  /** The runit services of the two daemons. */
  readonly services: { readonly controller: string; readonly vswitchd: string };
}

/** What the databases say about the chassis. */
export interface ChassisRegistry {
  /** The nodes that the Southbound lists as chassis. */
  readonly registered: ReadonlySet<string | null>;
  readonly southboundWorks: boolean;
  /** False if the product says that the node is no chassis. */
  readonly isEnabled: (node: string) => boolean;
}

/** The chassis of a lab and the tunnels between them. */
export class ChassisWatch implements Part {
  readonly switches: NodeSources<SwitchSource>;
  readonly #chassis: NodeSources<ChassisSource>;
  readonly #probe: TunnelProbe;
  readonly #delays: ChassisDelays;
  #closed = false;

  constructor(
    private readonly lab: ObservedLab,
    private readonly paths: ChassisPaths,
  ) {
    const { sockets, now, changed: onChange } = lab;
    const on = ({ id, name }: WatchedNode) => ({ sockets: sockets(id), node: name, now, onChange });
    const folders = { ovsRun: dirname(paths.ovsSocket), ovnRun: paths.ovnRun };
    this.switches = new NodeSources((node) => new SwitchSource({ ...on(node), socket: paths.ovsSocket }));
    this.#chassis = new NodeSources((node) => new ChassisSource({ ...on(node), ...folders }));
    this.#probe = new TunnelProbe(now, onChange);
    this.#delays = new ChassisDelays(now(), onChange);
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
  look(registry: ChassisRegistry): { readonly tunnels: readonly TunnelView[]; readonly warnings: readonly Warning[] } {
    const { nodes, now, request } = this.lab;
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
    const tunnels = pairs.map((pair, index) => tunnelView(pair, this.#crosses(probed[index] ?? null)));
    const chassis = nodes.all.flatMap((found) => {
      const { node, state, since, timeoutFactor = 1 } = found;
      const registered = registry.registered.has(node);
      const isMeant = registry.isEnabled(node) && (registered || this.switches.of(node)?.hasRemote === true);
      const wanted = isMeant && state === 'running' && detachedAddresses(found).length === 0;
      const source = this.#chassis.of(node);
      source?.want(wanted);
      return wanted ? [{ node, since, timeoutFactor, registered, fault: source?.fault ?? null }] : [];
    });
    const { southboundWorks } = registry;
    const picture = { lab: request.name, services: this.paths.services, chassis, tunnels, southboundWorks };
    return { tunnels, warnings: this.#delays.round(now(), (isDue) => chassisWarnings(picture, isDue)) };
  }

  close(): void {
    this.#closed = true;
    this.#probe.close();
    this.#delays.close();
    this.#chassis.close();
    this.switches.close();
  }

  #crosses(tunnel: ProbedTunnel | null): boolean | null {
    if (tunnel === null || !this.#probe.tried(tunnel.key)) return null;
    // Without its bridge an end cannot be asked, but it certainly passes no packets.
    const isAbsent = tunnel.ends.some(({ node }) => this.#chassis.of(node)?.bridge.state === 'absent');
    return isAbsent ? false : this.#probe.crosses(tunnel.key);
  }

  /** Null if the tunnel's state is known without packets, or they cannot be sent. */
  #probed(pair: TunnelPair, nodes: ReadonlyMap<string, FoundNode & { readonly index: number }>): ProbedTunnel | null {
    if (tunnelView(pair, true).state !== 'up') return null;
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
