import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { ProbeBridge } from './bridge-connection.ts';
import { TunnelProbe, type ProbedTunnel } from './tunnel-probe.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** A full mesh of nodes 0, 1, …, in which port K of a bridge leads to node K. */
function mesh(size: number) {
  const counts = new Map<string, number>();
  const never: (from: number, to: number) => boolean = () => false;
  const net = { delay: 0, sent: 0, silent: -1, drops: never };
  const bridge = (node: number): ProbeBridge => ({
    sendFrame: (ports) => {
      for (const to of ports) {
        net.sent++;
        const arrive = () => counts.set(`${node} ${to}`, (counts.get(`${node} ${to}`) ?? 0) + 1);
        if (net.drops(node, to)) continue;
        if (net.delay === 0) arrive();
        else setTimeout(arrive, net.delay);
      }
      return Promise.resolve(true);
    },
    readReceivedCounts: (ports) =>
      Promise.resolve(
        net.silent === node ? null : new Map(ports.map((from) => [from, counts.get(`${from} ${node}`) ?? 0])),
      ),
  });
  const nodes = Array.from({ length: size }, (_, index) => ({ index, node: String(index), bridge: bridge(index) }));
  const tunnels = nodes.flatMap((a) =>
    nodes.slice(a.index + 1).map((b): ProbedTunnel => {
      const ends = [
        { ...a, port: b.index },
        { ...b, port: a.index },
      ] as const;
      return { key: `${a.node} ${b.node}`, ends, rank: b.index - a.index, timeoutFactor: 1 };
    }),
  );
  const results = () => tunnels.map(({ key }) => probe.passesPackets(key));
  const shown = new Set<boolean | null>();
  const probe: TunnelProbe = new TunnelProbe(Date.now, () => results().forEach((result) => shown.add(result)));
  probe.setTunnels(tunnels);
  return { net, probe, results, shown };
}

const pass = (ms: number) => vi.advanceTimersByTimeAsync(ms);

test('a tunnel is down within 6 s if packets are lost in one direction, and up soon after they cross again', async () => {
  const { net, probe, results } = mesh(3);
  expect([probe.isResultPending, ...results()]).toEqual([true, null, null, null]);
  await pass(1);
  expect([probe.isResultPending, ...results()]).toEqual([false, true, true, true]);
  net.drops = (from, to) => from === 2 && to === 0;
  await pass(6000);
  expect([probe.isResultPending, ...results()]).toEqual([false, true, false, true]);
  net.drops = () => false;
  await pass(1100);
  expect(results()).toEqual([true, true, true]);
});

test('a tunnel that loses every third packet, or delays all, is never shown as down', async () => {
  const { net, shown } = mesh(2);
  net.drops = () => net.sent % 3 === 0;
  await pass(60_000);
  Object.assign(net, { drops: () => false, delay: 700 });
  await pass(60_000);
  expect([...shown]).toEqual([true]);
});

test('nothing is known about the tunnels of a bridge that does not respond', async () => {
  const { net, results } = mesh(3);
  await pass(1);
  net.silent = 0;
  await pass(3100);
  expect(results()).toEqual([null, null, true]);
});

test('a large lab is tested a few tunnels at a time, and a dead node is found in all its tunnels', async () => {
  const { net, results } = mesh(50);
  await pass(2000);
  expect(net.sent).toBe(90);
  await pass(62_000);
  expect(new Set(results())).toEqual(new Set([true]));
  net.drops = (_from, to) => to === 25;
  await pass(30_000);
  expect(results().filter((result) => result === false)).toHaveLength(49);
});

test('no packet is sent after close', async () => {
  const { net, probe } = mesh(2);
  await pass(1);
  probe.close();
  await pass(60_000);
  expect(net.sent).toBe(2);
});
