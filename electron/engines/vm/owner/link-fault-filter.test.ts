import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { LinkState } from '../../../../shared/model/link.ts';
import { LinkFaultFilter } from './link-fault-filter.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** 1000 bytes of UDP to this port, or ARP. */
function frame(port: number | 'arp'): Buffer {
  const bytes = Buffer.alloc(1000);
  bytes.writeUInt16BE(port === 'arp' ? 0x0806 : 0x0800, 12);
  bytes.writeUInt8(0x45, 14);
  bytes.writeUInt8(17, 23);
  bytes.writeUInt16BE(port === 'arp' ? 0 : port, 36);
  return bytes;
}

/** Sends these frames at once. Returns their indexes in the order of their arrival, each with its milliseconds. */
function arrivals(faults: readonly Partial<LinkState>[], ports: readonly (number | 'arp')[]): number[][] {
  const links = new LinkFaultFilter(faults.map((fault) => ({ from: 'a', to: 'b', delayMs: 0, loss: 0, ...fault })));
  const [arrived, begun] = [[] as number[][], Date.now()];
  ports.forEach((port, index) =>
    links.applyFaults('a', 'b', frame(port), () => arrived.push([index, Date.now() - begun])),
  );
  vi.runAllTimers();
  return arrived;
}

it('adds up the faults of a port and of all packets, and lets ARP pass', () => {
  const faults = [{ delayMs: 10 }, { delayMs: 90, port: 7 }, { loss: 100, port: 8 }];
  expect(arrivals(faults, [7, 8, 9, 'arp'])).toEqual([
    [3, 0],
    [2, 10],
    [0, 100],
  ]);
});

it('keeps the order in spite of jitter', () => {
  const arrived = arrivals([{ delayMs: 50, jitterMs: 10 }], Array<number>(100).fill(9));
  expect(arrived.map(([index]) => index)).toEqual([...Array(100).keys()]);
  expect(arrived.filter(([, ms = 0]) => ms < 40 || ms > 60)).toEqual([]);
  expect(arrived.at(-1)?.[1]).toBeGreaterThan(55);
});

it('spaces frames by the rate, and loses those that would wait too long', () => {
  expect(arrivals([{ rateKbit: 80 }], Array<number>(9).fill(9)).map(([, ms]) => ms)).toEqual([100, 200, 300, 400, 500]);
});

it('ignores a fault that has ended', () => {
  expect(
    arrivals(
      [
        { loss: 100, until: Date.now() },
        { loss: 100, port: 8, until: Date.now() + 1 },
      ],
      [8, 9],
    ),
  ).toEqual([[1, 0]]);
});
