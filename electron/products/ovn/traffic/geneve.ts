import type { KnownPort } from '../../../recipes/known-port.ts';

/** The class and type of the option in which OVN sends the tunnel keys of the logical ports (ovn-architecture(7), Tunnel Encapsulations). */
const portsOption = 0x010280;
const ethernet = 0x6558;

/** Reads the header of Geneve (RFC 8926). In OVN, the VNI is the tunnel key of a logical switch or router. */
export const unwrapGeneve: NonNullable<KnownPort['unwrap']> = (payload) => {
  const end = 8 + ((payload[0] ?? 0) & 0x3f) * 4;
  if (payload.length < end || payload.readUInt16BE(2) !== ethernet) return null;
  const words = [`VNI ${payload.readUIntBE(4, 3)}`];
  for (let at = 8; at + 8 <= end; at += 4 + (payload.readUInt8(at + 3) & 0x1f) * 4)
    if (payload.readUIntBE(at, 3) === portsOption)
      words.push(`port ${payload.readUInt16BE(at + 4) & 0x7fff} to ${payload.readUInt16BE(at + 6)}`);
  return { text: words.join(', '), frame: payload.subarray(end) };
};
