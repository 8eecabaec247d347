import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { ProbeBridge } from './bridge-connection.ts';
import type { ReceivedCounts } from './openflow.ts';
import { TunnelProbe, type Passage, type ProbedTunnel } from './tunnel-probe.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** A full mesh of nodes 0, 1, …, in which port K of a bridge leads to node K. */
function mesh(size: number) {
  const counts = new Map<string, ReceivedCounts>();
  const getCounts = (from: number, to: number) => counts.get(`${from} ${to}`) ?? { packets: 0, bytes: 0 };
  const never: (from: number, to: number, payloadBytes: number) => boolean = () => false;
  const net = { delay: 0, sent: 0, silent: -1, drops: never };
  const bridge = (node: number): ProbeBridge => ({
    sendFrames: (frames) => {
      for (const { port: to, payloadBytes } of frames) {
        net.sent++;
        const arrive = () => {
          const { packets, bytes } = getCounts(node, to);
          counts.set(`${node} ${to}`, { packets: packets + 1, bytes: bytes + 14 + payloadBytes });
        };
        if (net.drops(node, to, payloadBytes)) continue;
        if (net.delay === 0) arrive();
        else setTimeout(arrive, net.delay);
      }
      return Promise.resolve(true);
    },
    readReceivedCounts: (ports) =>
      Promise.resolve(net.silent === node ? null : new Map(ports.map((from) => [from, getCounts(from, node)]))),
  });
  const nodes = Array.from({ length: size }, (_, index) => ({
    index,
    node: String(index),
    bridge: bridge(index),
    mtu: 1442,
  }));
  const tunnels = nodes.flatMap((a) =>
    nodes.slice(a.index + 1).map((b): ProbedTunnel => {
      const ends = [
        { ...a, port: b.index },
        { ...b, port: a.index },
      ] as const;
      return { key: `${a.node} ${b.node}`, ends, rank: b.index - a.index, timeoutFactor: 1 };
    }),
  );
  const results = () => tunnels.map(({ key }) => probe.getPassage(key));
  const shown = new Set<Passage | null>();
  const probe: TunnelProbe = new TunnelProbe(Date.now, () => results().forEach((result) => shown.add(result)));
  probe.setTunnels(tunnels);
  return { net, probe, results, shown };
}

const pass = (ms: number) => vi.advanceTimersByTimeAsync(ms);

test('a tunnel is down within 6 s if packets are lost in one direction, and up soon after they cross again', async () => {
  const { net, probe, results } = mesh(3);
  expect([probe.isResultPending, ...results()]).toEqual([true, null, null, null]);
  await pass(1);
  expect([probe.isResultPending, ...results()]).toEqual([false, 'all', 'all', 'all']);
  net.drops = (from, to) => from === 2 && to === 0;
  await pass(6000);
  expect([probe.isResultPending, ...results()]).toEqual([false, 'all', 'none', 'all']);
  net.drops = () => false;
  await pass(1100);
  expect(results()).toEqual(['all', 'all', 'all']);
});

test("a tunnel that cannot carry the workloads' MTU with OVN's option only passes small packets", async () => {
  const { net, probe, results } = mesh(3);
  net.drops = (from, _to, payloadBytes) => from === 2 && payloadBytes > 1449;
  await pass(3000);
  expect([probe.isResultPending, ...results()]).toEqual([false, 'all', 'small', 'small']);
  net.drops = (from) => from === 2;
  await pass(5000);
  expect(results()).toEqual(['all', 'none', 'none']);
  net.drops = () => false;
  await pass(1100);
  expect(results()).toEqual(['all', 'all', 'all']);
});

test('a tunnel that loses every third packet, or delays all, is never shown as down', async () => {
  const { net, shown } = mesh(2);
  net.drops = () => net.sent % 3 === 0;
  await pass(60_000);
  Object.assign(net, { drops: () => false, delay: 700 });
  await pass(60_000);
  expect([...shown]).toEqual(['all']);
});

test('nothing is known about the tunnels of a bridge that does not respond', async () => {
  const { net, results } = mesh(3);
  await pass(1);
  net.silent = 0;
  await pass(3100);
  expect(results()).toEqual([null, null, 'all']);
});

test('a large lab is tested a few tunnels at a time, and a dead node is found in all its tunnels', async () => {
  const { net, results } = mesh(50);
  await pass(2000);
  expect(net.sent).toBe(180);
  await pass(62_000);
  expect(new Set(results())).toEqual(new Set(['all']));
  net.drops = (_from, to) => to === 25;
  await pass(30_000);
  expect(results().filter((result) => result === 'none')).toHaveLength(49);
});

test('no packet is sent after close', async () => {
  const { net, probe } = mesh(2);
  await pass(1);
  probe.close();
  await pass(60_000);
  expect(net.sent).toBe(4);
});
