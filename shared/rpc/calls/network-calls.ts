import * as v from 'valibot';
import { captureInput, type FilePart, type PacketRow, type Sequence } from '../../model/capture.ts';
import type { LogicalFlows, LogicalNetwork } from '../../network/network.ts';
import { traceInput, type Trace } from '../../network/trace.ts';
import { labName } from '../names.ts';

const index = v.pipe(v.number(), v.integer(), v.minValue(0));
const rowCount = v.pipe(index, v.maxValue(2000));

/** The calls for logical networks and packet captures. */
export const networkCalls = {
  /** The logical network of a lab with OVN, after its databases have responded. */
  'network.inspect': labName,
  /** The network as it was at a moment of the backend's clock. Null if it was not recorded. */
  'network.past': v.strictObject({ lab: v.string(), at: v.pipe(v.number(), v.finite()) }),
  /** The logical flows of the switch or router with this id. */
  'network.flows': v.strictObject({ lab: v.string(), id: v.string() }),
  'network.trace': v.strictObject({ lab: v.string(), ...traceInput }),
  /** Returns when it listens. It replaces the lab's last capture then, and goes on without its caller. */
  'capture.start': v.strictObject({ lab: v.string(), ...captureInput }),
  /** Its packets are kept. */
  'capture.stop': labName,
  'capture.discard': labName,
  /** `id` is that of a `CaptureView`. */
  'capture.packets': v.strictObject({ id: v.string(), from: index, count: rowCount }),
  /** Without `from`, the last rows. */
  'capture.sequence': v.strictObject({
    id: v.string(),
    service: v.string(),
    folds: v.boolean(),
    from: v.optional(index),
    count: rowCount,
  }),
  /** A part of the pcap file: first that `from` 0, then that from `next`. */
  'capture.file': v.strictObject({ id: v.string(), from: index }),
} as const;

/** The results of {@link networkCalls}. */
export interface NetworkOutputs {
  'network.inspect': LogicalNetwork;
  'network.past': LogicalNetwork | null;
  'network.flows': LogicalFlows;
  'network.trace': Trace;
  'capture.start': void;
  'capture.stop': void;
  'capture.discard': void;
  'capture.packets': readonly PacketRow[];
  'capture.sequence': Sequence;
  'capture.file': FilePart;
}
