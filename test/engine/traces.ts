import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { Networks, recipes } from '../../electron/products/index.ts';
import type { ManualFailoverLab } from './by-hand-lab.ts';

/**
 * A test case for OVN packet traces. `packet` is `icmp`, or e.g. `tcp 22`. `way` is a pattern for the names of the hops
 * that the packet reaches. `says` is text that the trace must contain. `arrives` is whether a real packet arrives, or
 * null if there is no interface on which to await it.
 */
export type TraceCase = readonly [
  from: string,
  to: string,
  packet: string,
  way: string,
  says: string,
  arrives: boolean | null,
];

/** Waits until all chassis have the latest changes. */
export const waitForChassisSync = (lab: ManualFailoverLab) =>
  lab.on('node-1', 'ovn-nbctl', '--timeout=60', '--wait=hv', 'sync');

/** Builds a logical network by running a script from `test/fixtures/networks/`. */
export const buildFixtureNetwork = (lab: ManualFailoverLab, file: string) =>
  lab.on('node-1', 'sh', '-ec', readFileSync(new URL(`../fixtures/networks/${file}.sh`, import.meta.url), 'utf8'));

/** Traces a packet through the logical network, and also sends a real one. */
export function traceAndSendPacket({ open }: ManualFailoverLab, from: string, to: string, packet: string) {
  const [protocol, port] = packet.split(' ') as ['icmp' | 'tcp' | 'udp', string?];
  const request = { from, to, protocol, ...(port === undefined ? {} : { port: Number(port) }), send: true };
  return new Networks({ ...open, recipes }).trace(open.name, request, new AbortController().signal);
}

/** Checks that both the trace and the real packet behave as the test case expects. */
export async function expectTrace(
  lab: ManualFailoverLab,
  [from, to, packet, way, says, arrives]: TraceCase,
): Promise<void> {
  const { hops, delivered, sent, simulation } = await traceAndSendPacket(lab, from, to, packet);
  const reached = hops.filter(({ state }) => state !== 'unreached');
  expect(reached.map((hop) => hop.name).join(' '), simulation?.output).toMatch(new RegExp(`^${way}$`));
  expect(delivered ? reached.map(({ text }) => text).join('. ') : reached.at(-1)?.text).toContain(says);
  expect({ delivered, arrived: sent?.arrived }, sent?.text).toEqual({ delivered: arrives === true, arrived: arrives });
}
