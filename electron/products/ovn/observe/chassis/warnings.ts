import type { Millis, TunnelView, Warning } from '../../../../../shared/model/lab.ts';
import { advise } from '../../../../../shared/verdict/remedy.ts';
import { listed } from '../../../../../shared/text/sentences.ts';
import { Lasting } from '../../../../observe/lasting.ts';
import type { ChassisFault } from './source.ts';

/** A node that is meant to work as a chassis, and is running and connected to its networks. */
export interface ChassisFacts {
  readonly node: string;
  /** When the node started. */
  readonly since: Millis | null;
  readonly patience: number;
  readonly fault: ChassisFault | null;
  /** Whether the Southbound lists it. */
  readonly registered: boolean;
}

export interface ChassisPicture {
  readonly chassis: readonly ChassisFacts[];
  readonly tunnels: readonly TunnelView[];
  /** The Southbound accepts clients. Otherwise its own warning explains why chassis are not connected or registered. */
  readonly southboundWorks: boolean;
  readonly now: Millis;
}

export interface ChassisWarningOptions {
  readonly lab: string;
  /** The runit services of the two daemons. */
  readonly services: { readonly controller: string; readonly vswitchd: string };
  readonly openedAt: Millis;
  /** Called when a problem has lasted long enough for a warning. */
  readonly onDue: () => void;
}

/** Milliseconds. `start`: a node gets this long to start its daemons. `firstLook`: a problem that shows this soon after opening is probably older. */
const times = { start: 15_000, firstLook: 5000 };
/**
 * Milliseconds that a problem must last. `found`: it was there at the first look, and `inspect` waits for it. `begun`: it was seen to begin, e.g.
 * in a run. `slow` are problems that also end by themselves after a change of leader: ovn-controller tries to connect only every 8 s.
 */
const lasts = {
  absent: { found: 3000, begun: 15_000 },
  slow: { found: 25_000, begun: 25_000 },
  down: { found: 0, begun: 5000 },
  half: { found: 5000, begun: 25_000 },
};

/** Warnings about nodes that do not work as a chassis, and about tunnels that are down between nodes that do. */
export class ChassisWarnings {
  readonly #lasting: Lasting;
  /** The problems of the last round, and whether each was there at the first look. */
  #problems = new Map<string, boolean>();
  #waiting = false;

  constructor(private readonly options: ChassisWarningOptions) {
    this.#lasting = new Lasting(options.onDue);
  }

  /** A problem that was there at the first look gets its warning within seconds. */
  get waiting(): boolean {
    return this.#waiting;
  }

  close(): void {
    this.#lasting.close();
  }

  of({ chassis, tunnels, southboundWorks, now }: ChassisPicture): readonly Warning[] {
    const before = this.#problems;
    this.#problems = new Map();
    this.#waiting = false;
    this.#lasting.begin(now);
    const isDue = (key: string, kind: keyof typeof lasts, nodes: readonly ChassisFacts[]): boolean => {
      const patience = Math.max(...nodes.map((node) => node.patience));
      const { openedAt } = this.options;
      const isOld = (at: Millis) => nodes.every(({ since }) => at - (since ?? 0) >= times.start * patience);
      const found = before.get(key) ?? (isOld(openedAt) && now - openedAt < times.firstLook * patience);
      this.#problems.set(key, found);
      const ms = found ? lasts[kind].found : Math.max(lasts[kind].begun, isOld(now) ? 0 : times.start);
      const due = this.#lasting.lasts(key, ms * patience);
      if (!due && found && kind !== 'slow') this.#waiting = true;
      return due;
    };

    const working = new Map<string, ChassisFacts>();
    const warnings = chassis.flatMap((one) => {
      const problem = one.fault ?? (one.registered ? null : 'unregistered');
      const needsSouthbound = problem === 'controller-disconnected' || problem === 'unregistered';
      if (problem === null || (needsSouthbound && !southboundWorks)) {
        working.set(one.node, one);
        return [];
      }
      const kind = problem.endsWith('-absent') ? 'absent' : 'slow';
      return isDue(`${one.node} ${kind}`, kind, [one]) ? [this.#chassis(one.node, problem)] : [];
    });
    const dead = tunnels.filter(({ from, to, state }) => {
      const ends = [working.get(from), working.get(to)].filter((end) => end !== undefined);
      if (ends.length < 2 || (state !== 'down' && (state !== 'half' || !southboundWorks))) return false;
      return isDue(`${from} ${to} ${state}`, state, ends);
    });
    this.#lasting.end();
    return [...warnings, ...this.#tunnels(dead)];
  }

  #chassis(node: string, problem: ChassisFault | 'unregistered'): Warning {
    const { lab, services } = this.options;
    const run = (lead: string, command: string) => advise(lab, lead, { do: 'type', node, command });
    const settings = 'ovs-vsctl get open_vswitch . external_ids';
    const stale = 'Its flows no longer follow changes of the network.';
    const texts = {
      'controller-absent': [
        `ovn-controller is not running on ${node}. ${stale}`,
        run('Start it', `sv up ${services.controller}`),
      ],
      'controller-silent': [
        `ovn-controller on ${node} does not respond. ${stale}`,
        run('Restart it', `sv force-restart ${services.controller}`),
      ],
      'controller-disconnected': [
        `ovn-controller on ${node} is not connected to OVN SB. ${stale}`,
        run('Check ovn-remote', settings),
      ],
      unregistered: [
        `${node} is not registered as a chassis in OVN SB.`,
        run('Check system-id, ovn-encap-type and ovn-encap-ip', settings),
      ],
      'bridge-absent': [
        `Open vSwitch on ${node} does not serve the bridge br-int, so the workloads there have no network.`,
        run('Start ovs-vswitchd', `sv up ${services.vswitchd}`),
      ],
      'bridge-silent': [
        `ovs-vswitchd on ${node} does not respond.`,
        run('Restart it', `sv force-restart ${services.vswitchd}`),
      ],
    } as const;
    const [message, advice] = texts[problem];
    return { code: 'chassis/not-working', message, ...advice, node };
  }

  /** One warning for each node that explains the most of these tunnels, since the cause is usually there. */
  #tunnels(dead: readonly TunnelView[]): readonly Warning[] {
    const peers = new Map<string, string[]>();
    for (const { from, to } of dead) {
      peers.set(to, [...(peers.get(to) ?? []), from]);
      peers.set(from, [...(peers.get(from) ?? []), to]);
    }
    const [worst] = [...peers].toSorted(([, a], [, b]) => b.length - a.length);
    if (worst === undefined) return [];
    const [node, others] = worst;
    const which = others.length === 1 ? 'tunnel' : 'tunnels';
    const names = others.length > 4 ? `${others.length} other nodes` : listed(others);
    const warning: Warning = {
      code: 'tunnel/down',
      message: `Packets do not cross ${node}'s ${which} to ${names}, although the nodes are running.`,
      fix: `Check that ovn-encap-ip is each node's address on ${this.options.lab}-underlay, and that nothing drops UDP port 6081 there.`,
      node,
    };
    return [warning, ...this.#tunnels(dead.filter(({ from, to }) => from !== node && to !== node))];
  }
}
