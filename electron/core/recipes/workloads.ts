import type { Fault } from '../../../shared/model/drill.ts';
import type { LabView } from '../../../shared/model/lab.ts';

/** The traffic that a product carries, which drills watch beside the writes. */
export interface Workloads {
  /** For roles such as `gateway`: refuses a drill that could measure nothing. @throws LabError 'input/invalid' */
  readonly targets: Readonly<Record<string, (view: LabView, fault: Fault) => void>>;
  /** What to ping during a drill, or null. @param writer the node that the test client runs on */
  ping(view: LabView, broken: string, writer: string): PingEndpoints | null;
  /** What has to leave a broken node until traffic flows again. @param view from before the fault */
  movesFrom(view: LabView, broken: string): readonly Move[];
}

/** Two ports on two surviving nodes. `from.port` is also a network interface of its node. */
export interface PingEndpoints {
  readonly from: { readonly port: string; readonly node: string };
  readonly to: { readonly port: string; readonly address: string };
}

/** Something that another node takes over. */
export interface Move {
  /** E.g. `gateway`. Also the id of the drill's event. */
  readonly kind: string;
  readonly name: string;
  /** Null while no node has it, undefined if it does not exist any more. */
  nodeIn(view: LabView): string | null | undefined;
}
