import { readFileSync } from 'node:fs';
import { Cuts } from '../../../electron/features/captures/cuts.ts';
import { Decoder } from '../../../electron/features/captures/decode/decoder.ts';
import type { Found } from '../../../electron/engines/found.ts';
import { PcapReader, type Frame } from '../../../electron/lib/pcap.ts';
import { ovnRaftPorts } from '../../../electron/products/ovn/traffic/ports.ts';

/** Reads a pcap file from `test/fixtures/captures/`. The README there says how each was recorded. */
export const recordedFile = (name: string): Buffer =>
  readFileSync(new URL(`../../fixtures/captures/${name}.pcap`, import.meta.url));

/** Returns the frames of a pcap file from `test/fixtures/captures/`. */
export const recordedFrames = (name: string): readonly Frame[] => new PcapReader().push(recordedFile(name));

/** Decodes frames captured in an OVN lab whose three nodes have addresses that end in .11, .12 and .13. */
export function decoded(frames: readonly Frame[]) {
  const nodeAt = (address: string) => /^172\..*\.1([1-3])$/.exec(address)?.[1]?.replace(/^/, 'node-');
  const decoder = new Decoder({ nodeAt, ports: ovnRaftPorts });
  const results = frames.map((frame) => decoder.push({ ...frame, network: 'mgmt' }));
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
export function isolated(node: string, from: number, until: number): Cuts {
  const others = ['node-1', 'node-2', 'node-3'].filter((name) => name !== node);
  const cut = { delayMs: 0, loss: 100 };
  const links = others.flatMap((other) => [
    { ...cut, from: node, to: other },
    { ...cut, from: other, to: node },
  ]);
  const cuts = new Cuts();
  for (let at = from - 30_100; at < until + 30_000; at += 1000) {
    const network = {
      id: '1',
      name: 'mgmt',
      lab: 'a',
      subnet: '',
      labels: {},
      links: at >= from && at < until ? links : [],
    };
    cuts.note({ nodes: [], networks: [network], missing: [] } satisfies Found, { from: at, to: at });
  }
  return cuts;
}

/** Returns the isolation of node-2 recorded in `election.pcap`, from when the cut took effect until healing began. */
export const electionCuts = (): Cuts => isolated('node-2', 1_798_292_449_176, 1_798_292_454_419);
