import type { KnownNodes } from '../../../../core/recipes/service-commands.ts';
import type { OvnDaemon } from '../daemons/daemon-process.ts';
import type { TimedNode } from '../daemons/delays.ts';
import type { FindQuote } from '../daemons/log-quotes.ts';
import type { SwitchInterface } from './interfaces.ts';
import type { ChassisSettings } from './settings.ts';
import type { ChassisDaemon, ChassisFault } from './source.ts';

/** The observed state of a node that should work as a chassis, and is running and connected to its networks. */
export interface ChassisFacts extends TimedNode {
  readonly node: string;
  readonly fault: ChassisFault | null;
  /** Whether the Southbound lists it under its present `system-id`. */
  readonly isRegistered: boolean;
  /** The name under which the Southbound lists a chassis on this node, or null if it lists none. */
  readonly nameInSouthbound: string | null;
  /** The tunnel address with which the Southbound lists that chassis. */
  readonly encapIpInSouthbound?: string | undefined;
  /** If the chassis is behind, the last `nb_cfg` sequence number that it has confirmed. Null if it is up to date. */
  readonly laggingCfg: number | null;
  /** The node's ovn-controller settings, or null while they are unknown. */
  readonly settings: ChassisSettings | null;
  readonly interfaces: readonly SwitchInterface[];
  /** The node's address on the underlay network, which carries the tunnels. */
  readonly underlayAddress: string | null;
  /** The version of its ovn-controller, e.g. `25.03.0`. */
  readonly version?: string | null;
}

/** The facts about the whole lab that are needed to explain a problem of one chassis. */
export interface ChassisContext {
  readonly labName: string;
  readonly labNodes: KnownNodes;
  readonly daemons: Readonly<Record<ChassisDaemon, OvnDaemon & { readonly log: string }>>;
  readonly allChassis: readonly ChassisFacts[];
  readonly findQuote: FindQuote;
  /** The version of northd, as recorded in the Southbound. */
  readonly northdVersion?: string | null;
  /** The correct value of `ovn-remote`, if clients use the Southbound servers' own addresses. */
  readonly southboundRemotes?: string | null;
}
