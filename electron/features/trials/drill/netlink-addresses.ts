/** An IPv4 address that a node's kernel reports. */
export interface AddressEvent {
  readonly address: string;
  /** False if the address was removed. */
  readonly isPresent: boolean;
}

/** The size of `struct nlmsghdr`. */
const messageHeaderBytes = 16;
const rtmNewAddr = 20;
const rtmDelAddr = 21;
/** The size of `struct ifaddrmsg`. */
const ifaddrmsgBytes = 8;
const ifaLocal = 2;
const attributeHeaderBytes = 4;
const ipv4AddressBytes = 4;
const littleEndian = true;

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
    while (buffer.length - offset >= messageHeaderBytes) {
      // A message header begins with the message's length (4 bytes) and type (2 bytes).
      const length = view.getUint32(offset, littleEndian);
      if (length < messageHeaderBytes || buffer.length - offset < length) break;
      const type = view.getUint16(offset + 4, littleEndian);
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
  let offset = messageOffset + messageHeaderBytes + ifaddrmsgBytes;
  // An attribute's header holds its size and its type, 2 bytes each. Its value follows.
  while (offset + attributeHeaderBytes <= messageOffset + length) {
    const size = view.getUint16(offset, littleEndian);
    if (size < attributeHeaderBytes) return null;
    const type = view.getUint16(offset + 2, littleEndian);
    if (type === ifaLocal && size >= attributeHeaderBytes + ipv4AddressBytes)
      return [0, 1, 2, 3].map((index) => view.getUint8(offset + attributeHeaderBytes + index)).join('.');
    offset += alignToFourBytes(size);
  }
  return null;
}

const alignToFourBytes = (length: number) => (length + 3) & ~3;
