/** An IPv4 address that a node's kernel reports. */
export interface AddressEvent {
  readonly address: string;
  /** False if the address was removed. */
  readonly isPresent: boolean;
}

const headerBytes = 16;
const rtmNewAddr = 20;
const rtmDelAddr = 21;
/** The size of `struct ifaddrmsg`. */
const ifaddrmsgBytes = 8;
const ifaLocal = 2;

/**
 * Parses the rtnetlink(7) messages that `RTM_GETADDR` and the group `RTMGRP_IPV4_IFADDR` return, in the byte order of
 * amd64 and arm64 (little-endian). An incomplete message is buffered until its remaining bytes arrive.
 */
export class NetlinkAddressParser {
  #partialMessage = new Uint8Array(0);

  read(bytes: Uint8Array): readonly AddressEvent[] {
    const buffer = new Uint8Array(this.#partialMessage.length + bytes.length);
    buffer.set(this.#partialMessage);
    buffer.set(bytes, this.#partialMessage.length);
    const view = new DataView(buffer.buffer);
    const events: AddressEvent[] = [];
    let offset = 0;
    while (buffer.length - offset >= headerBytes) {
      // A message header begins with the message's length (4 bytes) and type (2 bytes). `true` selects little-endian.
      const length = view.getUint32(offset, true);
      if (length < headerBytes || buffer.length - offset < length) break;
      const type = view.getUint16(offset + 4, true);
      const address = type === rtmNewAddr || type === rtmDelAddr ? findLocalAddress(view, offset, length) : null;
      if (address !== null) events.push({ address, isPresent: type === rtmNewAddr });
      offset += alignToFourBytes(length);
    }
    this.#partialMessage = buffer.slice(offset);
    return events;
  }
}

/** Returns the `IFA_LOCAL` attribute of a message as a dotted IPv4 address, or null if it has none. */
function findLocalAddress(view: DataView, messageOffset: number, length: number): string | null {
  let offset = messageOffset + headerBytes + ifaddrmsgBytes;
  // Each attribute has a header of 4 bytes (its size and its type, 2 bytes each), followed by its value.
  while (offset + 4 <= messageOffset + length) {
    const size = view.getUint16(offset, true);
    if (size < 4) return null;
    if (view.getUint16(offset + 2, true) === ifaLocal && size >= 8)
      return [0, 1, 2, 3].map((byte) => view.getUint8(offset + 4 + byte)).join('.');
    offset += alignToFourBytes(size);
  }
  return null;
}

const alignToFourBytes = (length: number) => (length + 3) & ~3;
