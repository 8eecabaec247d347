import * as v from 'valibot';
import { captureInput, type PcapChunk, type PacketRow, type SequenceDiagram } from '../../model/capture.ts';
import type { LogicalFlows, LogicalNetwork } from '../../network/network.ts';
import { traceInput, type PacketTrace } from '../../network/trace.ts';
import { labNameInput } from '../names.ts';

const nonNegativeInteger = v.pipe(v.number(), v.integer(), v.minValue(0));
const rowCount = v.pipe(nonNegativeInteger, v.maxValue(2000));

/** The calls for logical networks and packet captures. */
export const networkCalls = {
  /** The logical network of a lab with OVN, after its databases have responded. */
  'network.inspect': labNameInput,
  /** The logical network as it was at the time `at` of the backend's clock. Null if it was not recorded. */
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
  /** Returns `count` packets of the capture `id`, starting at the index `from`. */
  'capture.packets': v.strictObject({ id: v.string(), from: nonNegativeInteger, count: rowCount }),
  /**
   * Returns `count` rows of a capture's sequence diagram, starting at the index `from`. Without `from`, it returns the
   * last rows.
   */
  'capture.sequence': v.strictObject({
    id: v.string(),
    service: v.string(),
    /** Whether consecutive routine messages, such as heartbeats, collapse into one row. */
    folds: v.boolean(),
    from: v.optional(nonNegativeInteger),
    count: rowCount,
  }),
  /** Returns a chunk of the capture's pcap file. Begin with `from` 0, then pass the `next` of the previous chunk. */
  'capture.file': v.strictObject({ id: v.string(), from: nonNegativeInteger }),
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
