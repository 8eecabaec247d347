import type { Message } from '../../../shared/model/capture.ts';

/** What a port means in the captures of a recipe. TLS needs no mention: it is recognised in the packets. */
export interface KnownPort {
  readonly transport: 'TCP' | 'UDP';
  readonly port: number;
  /** E.g. `NB Raft`. */
  readonly name: string;
  /** The product encrypts it in its own way. */
  readonly encrypted?: true;
  /** Makes a reader for one direction of a TCP connection. */
  readonly messages?: () => MessageReader;
  /** For a tunnel: describes the header of a datagram, and returns the Ethernet frame in it. Null if it has none. */
  readonly unwrap?: (payload: Buffer) => { readonly text: string; readonly frame: Buffer } | null;
}

/** Reads a stream that can begin in the middle of a message. It skips what it cannot read, and never throws. */
export interface MessageReader {
  /** The messages that end in these bytes. */
  push(bytes: Buffer): readonly Message[];
}
