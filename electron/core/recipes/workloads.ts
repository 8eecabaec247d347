import type { DrillFault } from '../../../shared/model/drill.ts';
import type { LabView } from '../../../shared/model/lab.ts';

/**
 * The user traffic that a product carries (e.g. through OVN gateways), which drills measure in addition to database
 * writes.
 */
export interface DrillWorkloads {
  /**
   * The additional roles that a drill can target, e.g. `gateway`, each with a function that throws if such a drill
   * could measure nothing.
   * @throws LabError 'input/invalid'
   */
  readonly targetValidators: Readonly<Record<string, (view: LabView, fault: DrillFault) => void>>;
  /**
   * Returns the endpoints to ping during a drill, or null if there are none.
   * @param writerNode the node that the test client runs on
   */
  choosePingEndpoints(view: LabView, brokenNode: string, writerNode: string): PingEndpoints | null;
  /**
   * Lists the resources that must fail over from a broken node before traffic flows again.
   * @param view the lab before the fault
   */
  listFailoverResources(view: LabView, brokenNode: string): readonly FailoverResource[];
}

/**
 * Two logical ports on two surviving nodes. The pings are sent from the network interface or namespace named
 * `from.port`.
 */
export interface PingEndpoints {
  readonly from: { readonly port: string; readonly node: string };
  readonly to: { readonly port: string; readonly address: string };
}

/** A resource, such as a gateway, that another node takes over after a fault. */
export interface FailoverResource {
  /** E.g. `gateway`. The drill's event for this failover uses it as its id. */
  readonly kind: string;
  readonly name: string;
  /** Returns the node that has the resource: null while none has it, undefined if the resource no longer exists. */
  findOwnerNode(view: LabView): string | null | undefined;
}
