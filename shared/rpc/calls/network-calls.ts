import * as v from 'valibot';
import { captureInput, type PcapChunk, type PacketRow, type SequenceDiagram } from '../../model/capture.ts';
import type { LogicalFlows, LogicalNetwork } from '../../network/network.ts';
import { traceInput, type PacketTrace } from '../../network/trace.ts';
import { labNameInput } from '../names.ts';

const index = v.pipe(v.number(), v.integer(), v.minValue(0));
const rowCount = v.pipe(index, v.maxValue(2000));

/** The calls for logical networks and packet captures. */
export const networkCalls = {
  /** The logical network of a lab with OVN, after its databases have responded. */
  'network.inspect': labNameInput,
  /** The network as it was at a moment of the backend's clock. Null if it was not recorded. */
  'network.past': v.strictObject({ lab: v.string(), at: v.pipe(v.number(), v.finite()) }),
  /** The logical flows of the switch or router with this id. */
  'network.flows': v.strictObject({ lab: v.string(), id: v.string() }),
  'network.trace': v.strictObject({ lab: v.string(), ...traceInput }),
  /**
   * Starts a capture, and returns once it is listening. The new capture then replaces the lab's previous one, and
   * continues even if the caller disconnects.
   */
  'capture.start': v.strictObject({ lab: v.string(), ...captureInput }),
  /** Stops a capture, and keeps its packets. */
  'capture.stop': labNameInput,
  'capture.discard': labNameInput,
  /** Returns a page of packets. `id` is that of a `CaptureView`. */
  'capture.packets': v.strictObject({ id: v.string(), from: index, count: rowCount }),
  /** Returns rows of a sequence diagram; without `from`, the last ones. */
  'capture.sequence': v.strictObject({
    id: v.string(),
    service: v.string(),
    folds: v.boolean(),
    from: v.optional(index),
    count: rowCount,
  }),
  /** Returns a chunk of the pcap file. Begin with `from` 0, then pass each chunk's `next`. */
  'capture.file': v.strictObject({ id: v.string(), from: index }),
} as const;

/** The results of {@link networkCalls}. */
export interface NetworkOutputs {
  'network.inspect': LogicalNetwork;
  'network.past': LogicalNetwork | null;
  'network.flows': LogicalFlows;
  'network.trace': PacketTrace;
  'capture.start': void;
  'capture.stop': void;
  'capture.discard': void;
  'capture.packets': readonly PacketRow[];
  'capture.sequence': SequenceDiagram;
  'capture.file': PcapChunk;
}
