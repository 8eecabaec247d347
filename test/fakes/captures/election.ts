import { readFileSync } from 'node:fs';
import { CutHistory } from '../../../electron/features/captures/cut-history.ts';
import { PacketDecoder } from '../../../electron/features/captures/decode/decoder.ts';
import type { FoundResources } from '../../../electron/engines/found-resources.ts';
import { PcapReader, type CapturedFrame } from '../../../electron/lib/pcap.ts';
import { ovnRaftPorts } from '../../../electron/products/ovn/traffic/ports.ts';

/** Reads a pcap file from `test/fixtures/captures/`. The README there says how each was recorded. */
export const readRecordedPcap = (name: string): Buffer =>
  readFileSync(new URL(`../../fixtures/captures/${name}.pcap`, import.meta.url));

/** Returns the frames of a pcap file from `test/fixtures/captures/`. */
export const readRecordedFrames = (name: string): readonly CapturedFrame[] =>
  new PcapReader().push(readRecordedPcap(name));

/** Decodes frames captured in an OVN lab whose three nodes have addresses that end in .11, .12 and .13. */
export function decodeOvnFrames(frames: readonly CapturedFrame[]) {
  const nodeAt = (address: string) => /^172\..*\.1([1-3])$/.exec(address)?.[1]?.replace(/^/, 'node-');
  const decoder = new PacketDecoder({ findNodeByAddress: nodeAt, ports: ovnRaftPorts });
  const results = frames.map((frame) => decoder.decode({ ...frame, network: 'mgmt' }));
  return {
    rows: results.map(({ row }) => row),
    messages: results.flatMap(({ messages }) => messages),
    conversations: decoder.conversations,
  };
}

/**
 * Builds the history of network cuts that polling a lab every second would record if `node` was isolated between `from`
 * and `until` (epoch milliseconds). The polls cover about 30 s before and after.
 */
export function buildIsolationCuts(node: string, from: number, until: number): CutHistory {
  const others = ['node-1', 'node-2', 'node-3'].filter((name) => name !== node);
  const cut = { delayMs: 0, loss: 100 };
  const links = others.flatMap((other) => [
    { ...cut, from: node, to: other },
    { ...cut, from: other, to: node },
  ]);
  const cuts = new CutHistory();
  for (let at = from - 30_100; at < until + 30_000; at += 1000) {
    const network = {
      id: '1',
      name: 'mgmt',
      lab: 'a',
      subnet: '',
      labels: {},
      links: at >= from && at < until ? links : [],
    };
    cuts.recordPoll({ nodes: [], networks: [network], listingErrors: [] } satisfies FoundResources, {
      queriedAt: at,
      respondedAt: at,
    });
  }
  return cuts;
}

/** Returns the isolation of node-2 recorded in `election.pcap`, from when the cut took effect until healing began. */
export const electionCuts = (): CutHistory => buildIsolationCuts('node-2', 1_798_292_449_176, 1_798_292_454_419);
