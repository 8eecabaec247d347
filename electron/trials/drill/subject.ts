import type { DrillAsked } from '../../../shared/model/drill.ts';
import type { LabView, Millis } from '../../../shared/model/lab.ts';
import type { Move } from '../../recipes/workloads.ts';
import type { PlannedFault } from './planned-fault.ts';
import type { Canary, CanaryOptions } from '../clients/writer.ts';
import type { NodeClients } from '../clients/node-clients.ts';
import type { DataPath } from './data-path.ts';

/** The lab and the node of a drill. */
export interface DrillSubject {
  readonly lab: string;
  readonly recipe: string;
  /** How clients reach the servers, if the recipe has several ways. */
  readonly way?: string;
  /** The database that the canary writes to. */
  readonly database: { readonly id: string; readonly title: string };
  /** The node to break. */
  readonly target: string;
  /** Whether `target` led the database. */
  readonly led: boolean;
  /** The node that the canary writes from. */
  readonly from: string;
  readonly fault: PlannedFault;
  /**
   * The commands that make the returning node a backup in the databases that were promoted by hand so far.
   * Empty if none was.
   */
  readonly rejoining: () => PlannedFault['lines'];
  /** What has to leave the broken node until traffic flows again. */
  readonly moves: readonly Move[];
  readonly asked: DrillAsked;
}

export interface DrillDeps {
  readonly canary: (hooks: Pick<CanaryOptions, 'onChange' | 'onServer' | 'others'>) => Canary;
  /** One on every node with a copy, also on the broken one. */
  readonly clients: NodeClients;
  readonly id: string;
  readonly now: () => Millis;
  /** Passes on each view of the lab, and reports if the lab is gone. Returns a function that stops it. */
  readonly watch: (onView: (view: LabView) => void, onGone: () => void) => () => void;
  /**
   * Reports when the address that clients write to moves to another node. Null if it does not move. Returns a
   * function that stops it.
   */
  readonly arrivals: ((onArrival: (name: string, node: string, at: Millis | null) => void) => () => void) | null;
  /** Starts pings between two workloads. Null if the lab has no suitable ones. */
  readonly path: ((onChange: () => void) => DataPath) | null;
  /** Brings the broken node back. */
  readonly repair: () => Promise<void>;
  /** Closes the commands that the canary uses in the nodes. */
  readonly release: () => void;
}
