import { getDqliteRoleName, type RaftNode } from './raft-node.ts';

/** A response in dqlite's wire protocol. `leader` is null if the server knows no leader. */
export type DqliteResponse =
  | { readonly kind: 'leader'; readonly leader: string | null }
  | { readonly kind: 'servers'; readonly servers: readonly RaftNode[] }
  | { readonly kind: 'failure'; readonly message: string };

/** The first bytes that a client sends: version 1 of the protocol (src/protocol.h of dqlite). */
export const dqliteHandshake: Uint8Array = Uint8Array.from([1, 0, 0, 0, 0, 0, 0, 0]);
/**
 * The request for the leader in the server's own Raft state. The response comes immediately, even if there is no
 * leader.
 */
export const dqliteLeaderRequest: Uint8Array = encodeRequest(/* type */ 0, /* unused argument */ 0);
/** The request for the servers in the server's own Raft configuration, in format 1 (with roles). */
export const dqliteServersRequest: Uint8Array = encodeRequest(/* type */ 16, /* format */ 1);

const responseTypes = { failure: 0, leader: 1, servers: 3 };

/**
 * Encodes a request: a header of eight bytes (the number of eight-byte words that follow, the type, the schema, two
 * unused bytes), then one word with the argument.
 */
function encodeRequest(type: number, argument: number): Uint8Array {
  return Uint8Array.from([1, 0, 0, 0, type, 0, 0, 0, argument, 0, 0, 0, 0, 0, 0, 0]);
}

/** Decodes the byte stream from a dqlite server into responses. The data may arrive in chunks of any size. */
export class DqliteReader {
  #undecodedBytes = Buffer.alloc(0);

  /**
   * Adds a chunk and returns the responses that are complete.
   * @throws RangeError if the body of a response is too short for its fields
   */
  feed(bytes: Uint8Array): readonly DqliteResponse[] {
    this.#undecodedBytes = Buffer.concat([this.#undecodedBytes, bytes]);
    const responses: DqliteResponse[] = [];
    const headerBytes = 8;
    const wordBytes = 8;
    while (this.#undecodedBytes.length >= headerBytes) {
      // A response has the same header as a request: the number of words in bytes 0 to 3, and the type in byte 4.
      const messageBytes = headerBytes + this.#undecodedBytes.readUInt32LE(0) * wordBytes;
      if (this.#undecodedBytes.length < messageBytes) break;
      const type = this.#undecodedBytes.readUInt8(4);
      const response = readBody(type, this.#undecodedBytes.subarray(headerBytes, messageBytes));
      if (response !== null) responses.push(response);
      this.#undecodedBytes = this.#undecodedBytes.subarray(messageBytes);
    }
    return responses;
  }
}

/** Decodes the body of a response, or returns null for a type that Quorate does not use. */
function readBody(type: number, body: Buffer): DqliteResponse | null {
  let offset = 0;
  const readUint64 = () => {
    offset += 8;
    return body.readBigUInt64LE(offset - 8);
  };
  // A string ends with a zero byte and is padded to a multiple of 8 bytes.
  const readString = () => {
    const end = body.indexOf(0, offset);
    if (end < 0) throw new RangeError('a text without a terminating zero');
    const value = body.toString('utf8', offset, end);
    offset += Math.ceil((end + 1 - offset) / 8) * 8;
    return value;
  };
  if (type === responseTypes.failure) {
    // Skip the error code.
    readUint64();
    return { kind: 'failure', message: readString() };
  }
  if (type === responseTypes.leader) {
    // Skip the leader's ID. Its address follows, which is empty if there is no leader.
    readUint64();
    return { kind: 'leader', leader: readString() || null };
  }
  if (type !== responseTypes.servers) return null;
  // The number of servers, then the ID, address and role of each.
  const servers = Array.from({ length: Number(readUint64()) }, () => ({
    id: String(readUint64()),
    address: readString(),
    role: getDqliteRoleName(Number(readUint64())),
  }));
  return { kind: 'servers', servers };
}
