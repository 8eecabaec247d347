import { expect, it } from 'vitest';
import {
  findTestNodeByAddress,
  buildCapturedPacket,
  tcpFrame,
  udpFrame,
  type TestTcpSegment,
} from '../../../../test/fakes/captures/frames.ts';
import type { KnownPort } from '../../../core/recipes/known-port.ts';
import { PacketDecoder } from './decoder.ts';

/** A protocol whose messages are `<name>`. */
const brackets: KnownPort = {
  transport: 'TCP',
  port: 7,
  name: 'Brackets',
  createMessageReader: () => {
    let rest = '';
    return {
      push: (bytes) => {
        const text = rest + bytes.toString();
        rest = /<[^>]*$/.exec(text)?.[0] ?? '';
        return [...text.matchAll(/<([^>]*)>/g)].map(([, name = '']) => ({ name, text: '', kind: 'other' }));
      },
    };
  },
};
const out = (segment: TestTcpSegment) => tcpFrame([1, 50_000], [2, 7], segment);
const back = (ack: number) => tcpFrame([2, 7], [1, 50_000], { seq: 0, ack });

function decode(...frames: readonly Buffer[]) {
  const decoder = new PacketDecoder({
    findNodeByAddress: findTestNodeByAddress,
    ports: [brackets, { transport: 'UDP', port: 8, name: 'Secret', hasOwnEncryption: true }],
  });
  const all = frames.map((frame, index) => decoder.decode(buildCapturedPacket(frame, index)));
  const messages = all.flatMap((one) => one.messages);
  return {
    rows: all.map(({ row }) => row),
    texts: all.map(({ row }) => row.text),
    names: messages.map(({ message }) => message.name),
    messages,
    conversations: decoder.conversations,
  };
}

it('reads a retransmission once, and notes when the message was sent again and acknowledged', () => {
  const { texts, messages } = decode(out({ seq: 5, payload: '<a>' }), out({ seq: 5, payload: '<a><b>' }), back(8));
  expect(texts).toEqual(['a', 'retransmission, b', 'ACK']);
  expect(messages).toMatchObject([
    { origin: { number: 1 }, retransmittedAtMicros: 1, ackedAtMicros: 2 },
    { origin: { number: 2 }, retransmittedAtMicros: null, ackedAtMicros: null },
  ]);
});

it('waits for a missing segment, but not if the receiver has it, and joins nothing across the gap', () => {
  const [first, third] = [out({ seq: 0, payload: '<a' }), out({ seq: 4, payload: 'c><d>' })];
  expect(decode(first, third).names).toEqual([]);
  expect(decode(first, third, out({ seq: 2, payload: '><' })).names).toEqual(['a', 'c', 'd']);
  expect(decode(first, third, back(9)).messages).toMatchObject([{ message: { name: 'd' }, origin: { number: 2 } }]);
});

it('gives up a gap that nobody acknowledges', () => {
  const later = Array.from({ length: 300 }, (_, index) => out({ seq: 6 + 3 * index, payload: '<b>' }));
  expect(decode(out({ seq: 0, payload: '<a>' }), ...later).names).toHaveLength(301);
});

it('begins again with a new connection between the same ports', () => {
  const frames = [out({ seq: 900, payload: '<a' }), out({ seq: 10, isSyn: true }), out({ seq: 11, payload: '<b>' })];
  expect(decode(...frames).texts).toEqual(['2 bytes', 'SYN', 'b']);
});

it('only counts what is encrypted', () => {
  const record = Buffer.concat([Buffer.from([23, 3, 3, 0, 3]), Buffer.from('<a>')]);
  const { texts, conversations } = decode(
    out({ seq: 0, payload: record }),
    out({ seq: 8, payload: '<b>' }),
    udpFrame([3, 8], [1, 8], 'xy'),
    udpFrame([3, 40_000], [1, 53], ''),
  );
  expect(texts).toEqual(['TLS, 8 bytes', 'TLS, 3 bytes', 'encrypted, 2 bytes', '0 bytes']);
  expect(conversations).toEqual([
    { from: 'node-1', to: 'node-2', service: 'Brackets', encrypted: true, packets: 2, bytes: 119 },
    { from: 'node-3', to: 'node-1', service: 'Secret', encrypted: true, packets: 1, bytes: 44 },
    { from: 'node-3', to: 'node-1', service: 'UDP 53', encrypted: false, packets: 1, bytes: 42 },
  ]);
});

it('names the node that has a virtual address, and ignores the padding of a short frame', () => {
  const frame = Buffer.concat([udpFrame([1, 9], [2, 9], 'x'), Buffer.alloc(17)]);
  frame[33] = 100;
  expect(decode(frame).rows).toMatchObject([{ from: 'node-1', to: 'node-2', bytes: 60, text: '1 byte' }]);
});

it('counts all packets of a scan in a limited number of rows', () => {
  const { conversations } = decode(...Array.from({ length: 1200 }, (_, port) => udpFrame([1, 60_000], [2, port], '')));
  expect([conversations.length, conversations[0]]).toMatchObject([1001, { service: 'others', packets: 200 }]);
});
