import type { ProtocolMessage } from '../../../shared/model/capture.ts';

/**
 * A port that a recipe's product uses, and how to decode its traffic in packet captures. TLS need not be declared: it
 * is recognised in the packets.
 */
export interface KnownPort {
  readonly transport: 'TCP' | 'UDP';
  readonly port: number;
  /** E.g. `NB Raft`. */
  readonly name: string;
  /** Set if the product encrypts this traffic with its own scheme instead of TLS. */
  readonly hasOwnEncryption?: true;
  /** Makes a reader for one direction of a TCP connection. */
  readonly createMessageReader?: () => MessageReader;
  /**
   * For a tunnel: returns the Ethernet frame in a datagram, with a description of the tunnel's header. Returns null if
   * there is no frame.
   */
  readonly decapsulate?: (payload: Buffer) => { readonly headerDescription: string; readonly frame: Buffer } | null;
}

/** Reads a stream that can begin in the middle of a message. It skips what it cannot read, and never throws. */
export interface MessageReader {
  /** Consumes the next bytes of the stream, and returns the messages that they complete. */
  push(bytes: Buffer): readonly ProtocolMessage[];
}
