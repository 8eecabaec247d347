import { Duplex } from 'node:stream';
import type { Socket } from 'node:net';
import { expect, test, vi } from 'vitest';
import { MachinePort, EthernetSwitch } from './switch.ts';

/** The connection to a network card: frames that arrive there, and a way to send one. */
class Card extends Duplex {
  readonly got: string[] = [];
  override _read(): void {}
  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.got.push(chunk.toString('latin1', 4 + 12));
    done();
  }
  /** @param to and from: one character each, the last byte of the address */
  frame(to: string, from: string, text: string): Buffer {
    const bytes = Buffer.from(`-----${to}-----${from}${text}`, 'latin1');
    const length = Buffer.alloc(4);
    length.writeUInt32BE(bytes.length);
    return Buffer.concat([length, bytes]);
  }
}

const names = 'abc';

/** Cards whose nodes are called a, b and c. */
function cards(count: number) {
  const own = new EthernetSwitch();
  return Array.from({ length: count }, (_, index) => {
    const card = new Card();
    const port = new MachinePort(names[index] ?? '', card as unknown as Socket);
    port.plugInto(own);
    return { card, port, switch: own };
  });
}

const settled = () => new Promise((resolve) => setImmediate(resolve));

test('sends frames to everybody until it knows where the receiver is', async () => {
  const [a, b, c] = cards(3);
  a?.card.push(a.card.frame('b', 'a', 'hello'));
  await settled();
  expect([a?.card.got, b?.card.got, c?.card.got]).toEqual([[], ['hello'], ['hello']]);
  b?.card.push(b.card.frame('a', 'b', 'answer'));
  await settled();
  expect([a?.card.got, c?.card.got]).toEqual([['answer'], ['hello']]);
});

test('reads frames from chunks that end anywhere', async () => {
  const [a, b] = cards(2);
  const bytes = Buffer.concat(['one', 'two', 'three'].map((text) => a?.card.frame('b', 'a', text) ?? Buffer.alloc(0)));
  for (let at = 0; at < bytes.length; at += 7) {
    a?.card.push(bytes.subarray(at, at + 7));
    await settled();
  }
  expect(b?.card.got).toEqual(['one', 'two', 'three']);
});

test('does not connect a port that is unplugged, in either direction', async () => {
  const [a, b] = cards(2);
  b?.port.plugInto(null);
  a?.card.push(a.card.frame('b', 'a', 'lost'));
  b?.card.push(b.card.frame('a', 'b', 'lost'));
  await settled();
  expect([a?.card.got, b?.card.got]).toEqual([[], []]);
  b?.port.plugInto(b.switch);
  a?.card.push(a.card.frame('b', 'a', 'again'));
  await settled();
  expect(b?.card.got).toEqual(['again']);
});

test('delays or loses frames in one direction only', async () => {
  const [a, b, c] = cards(3);
  const send = async (text: string) => {
    a?.card.push(a.card.frame('x', 'a', text));
    b?.card.push(b.card.frame('x', 'b', text));
    await settled();
  };
  if (a === undefined) throw new Error('There are no cards.');
  a.switch.linkFaults = [{ from: 'a', to: 'b', delayMs: 0, loss: 100 }];
  await send('one');
  expect([a.card.got, b?.card.got, c?.card.got]).toEqual([['one'], [], ['one', 'one']]);
  a.switch.linkFaults = [{ from: 'a', to: 'b', delayMs: 30, loss: 0 }];
  const sentAt = performance.now();
  await send('two');
  expect([a.card.got, b?.card.got]).toEqual([['one', 'two'], []]);
  await vi.waitFor(() => expect(b?.card.got).toEqual(['two']), { interval: 1 });
  expect(performance.now() - sentAt).toBeGreaterThan(28);
});
