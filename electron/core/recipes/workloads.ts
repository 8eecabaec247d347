import type { DrillFault } from '../../../shared/model/drill.ts';
import type { LabView } from '../../../shared/model/lab.ts';

/**
 * The user traffic that a product carries (e.g. through OVN gateways), which drills measure in addition to database
 * writes.
 */
export interface DrillWorkloads {
  /**
   * Extra drill targets by role, e.g. `gateway`. Each function refuses a drill that could measure nothing.
   * @throws LabError 'input/invalid'
   */
  readonly targetValidators: Readonly<Record<string, (view: LabView, fault: DrillFault) => void>>;
  /**
   * Returns the endpoints to ping during a drill, or null if there are none.
   * @param writer the node that the test client runs on
   */
  choosePingEndpoints(view: LabView, broken: string, writer: string): PingEndpoints | null;
  /**
   * Lists the resources that must fail over from a broken node before traffic flows again.
   * @param view from before the fault
   */
  listFailovers(view: LabView, broken: string): readonly FailoverResource[];
}

/** Two ports on two surviving nodes. `from.port` is also a network interface of its node. */
export interface PingEndpoints {
  readonly from: { readonly port: string; readonly node: string };
  readonly to: { readonly port: string; readonly address: string };
}

/** A resource, such as a gateway, that another node takes over after a fault. */
export interface FailoverResource {
  /** E.g. `gateway`. Also the id of the drill's event. */
  readonly kind: string;
  readonly name: string;
  /** Returns the node that has the resource: null while none has it, undefined if the resource no longer exists. */
  findHost(view: LabView): string | null | undefined;
}
