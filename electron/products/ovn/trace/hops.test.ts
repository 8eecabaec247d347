import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { LogicalNetwork } from '../../../../shared/network/network.ts';
import { listTraceWarnings } from '../../../../shared/network/trace.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
import { buildTraceHops } from './hops.ts';
import { buildTraceProbe } from './probe.ts';
import { describeSentPacket } from './sent-packet.ts';
import { parseOvnTrace, parseUnparsedFlows } from './trace-output.ts';

/** From a real lab with OVN 25.03 and `test/fixtures/networks/mistakes.sh`. */
const recorded = (file: string) =>
  readFileSync(new URL(`../../../../test/fixtures/network/mistakes/${file}`, import.meta.url), 'utf8');

function traced(file: string, from: string, to: string, disabled?: string) {
  const network = JSON.parse(recorded('network.json'), (_, row: { name?: string } | null) =>
    disabled !== undefined && row?.name === disabled ? { ...row, enabled: false, state: 'disabled' } : row,
  ) as LogicalNetwork;
  const probe = buildTraceProbe(network, { from, to, protocol: 'icmp' });
  const output = recorded('warnings.txt') + recorded(`${file}.txt`);
  return {
    network,
    probe,
    hops: buildTraceHops(network, [], probe, parseOvnTrace(output), { unparsed: parseUnparsedFlows(output) }),
  };
}

test.each([
  ['port-out', 'web-1', 'db-1', 'edge-db', 'edge'],
  ['port-in', 'web-1', 'db-1', 'edge-web', 'edge'],
  ['port-peer', 'web-1', 'app-1', 'r2-edge', 'r2'],
  ['lsp-out', 'web-1', 'db-1', 'web-edge', 'web'],
  ['lsp-in', 'app-1', 'web-1', 'web-edge', 'web'],
  ['workload', 'app-1', 'web-1', 'web-1', 'edge'],
  ['router', 'app-1', 'web-1', 'r2', 'app'],
  ['router-peer', 'web-1', 'app-1', 'r2', 'edge'],
])('%s: from %s to %s, the trace names the disabled %s', (file, from, to, disabled, name) => {
  const dropped = (row?: string) => traced(file, from, to, row).hops.find(({ state }) => state === 'dropped');
  expect(dropped(disabled)).toMatchObject({ name, text: `${disabled} is disabled` });
  expect(dropped('outside')?.text).not.toContain('is disabled');
});

test('a routing loop is shown once, and ends where the TTL runs out', () => {
  const { hops } = traced('loop', 'web-1', '10.66.0.1');
  expect(hops.map(({ name }) => name).join(' ')).toBe('web-1 web edge r2 edge r2');
  expect(hops.at(-1)).toMatchObject({ state: 'dropped', text: 'Loop between edge and r2, until the TTL runs out' });
});

test('rules that ovn-trace cannot parse are named if they are on the way', () => {
  expect(listTraceWarnings(traced('back', 'app-1', 'web-1').hops)).toEqual([
    "ovn-trace cannot parse policy 50 (ip4.dst == banana) of r2, and ignores it: Syntax error at `banana' expecting constant.",
    "ovn-trace cannot parse ACL 1500 (tcp.dst==26 && bogus.field==1) of web, and ignores it: Syntax error at `bogus.field' expecting field name.",
    "ovn-trace cannot parse ACL no-set of web, and ignores it: Syntax error at `$nowhere' expecting address set name.",
  ]);
  expect(listTraceWarnings(traced('router', 'app-1', 'web-1', 'r2').hops)).toEqual([]);
});

test.each([
  ['balanced', 'web-1', true, 'as the trace says'],
  ['balanced', 'web-2', true, 'another backend of the load balancer'],
  ['balanced', 'db-1', false, 'although the trace delivers it to web-1'],
  ['back', 'web-2', false, 'although the trace delivers it to web-1'],
])('%s: a real packet for web-1 arrives at %s', (file, port, agrees, words) => {
  const { network, probe, hops } = traced(file, 'app-1', file === 'back' ? 'web-1' : '10.9.9.12');
  const at = { node: { node: 'node-1' } as FoundNode, interfaceSelector: { port } };
  expect(describeSentPacket(network, hops, probe, { at })).toEqual({
    arrived: true,
    agrees,
    text: `A real packet arrived at ${port} on node-1, ${words}.`,
  });
});
