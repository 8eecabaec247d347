/** An IPv4 address that a node's kernel reports. */
export interface AddressNews {
  readonly address: string;
  /** False if the address was removed. */
  readonly isThere: boolean;
}

const header = 16;
const newAddress = 20;
const deletedAddress = 21;
/** Bytes of `struct ifaddrmsg`. */
const fixed = 8;
const local = 2;

/**
 * Reads the rtnetlink(7) messages that `RTM_GETADDR` and the group `RTMGRP_IPV4_IFADDR` return, in the byte
 * order of amd64 and arm64. Keeps an incomplete message until its remaining bytes arrive.
 */
export class AddressMessages {
  #rest = new Uint8Array(0);

  read(bytes: Uint8Array): readonly AddressNews[] {
    const all = new Uint8Array(this.#rest.length + bytes.length);
    all.set(this.#rest);
    all.set(bytes, this.#rest.length);
    const view = new DataView(all.buffer);
    const news: AddressNews[] = [];
    let at = 0;
    while (all.length - at >= header) {
      const length = view.getUint32(at, true);
      if (length < header || all.length - at < length) break;
      const type = view.getUint16(at + 4, true);
      const address = type === newAddress || type === deletedAddress ? localAddress(view, at, length) : null;
      if (address !== null) news.push({ address, isThere: type === newAddress });
      at += aligned(length);
    }
    this.#rest = all.slice(at);
    return news;
  }
}

function localAddress(view: DataView, message: number, length: number): string | null {
  let at = message + header + fixed;
  while (at + 4 <= message + length) {
    const size = view.getUint16(at, true);
    if (size < 4) return null;
    if (view.getUint16(at + 2, true) === local && size >= 8)
      return [0, 1, 2, 3].map((byte) => view.getUint8(at + 4 + byte)).join('.');
    at += aligned(size);
  }
  return null;
}

const aligned = (length: number) => (length + 3) & ~3;
