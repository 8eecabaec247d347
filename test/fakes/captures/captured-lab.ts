import { Readable } from 'node:stream';
import { onTestFinished } from 'vitest';
import type { Capture } from '../../../electron/features/captures/capture.ts';
import { openCapture, type OpenCapture } from '../../../electron/features/captures/open-capture.ts';
import { labelKeys } from '../../../electron/engines/labels.ts';
import { buildPcapHeader, buildPcapRecords } from '../../../electron/lib/pcap.ts';
import { createUnknownLabError } from '../../../electron/lib/unknown-errors.ts';
import { recipes } from '../../../electron/products/index.ts';
import type { CaptureRequest } from '../../../shared/model/capture.ts';
import { FakeEngine } from '../engines/fake-engine.ts';
import type { FakeProgram } from '../engines/fake-process.ts';
import { buildCapturedPacket } from './frames.ts';

/**
 * Creates a fixture for packet capture tests: the lab `a` on a fake engine, with three nodes in one network. Each node
 * has a fake tcpdump, which prints the frames that the test passes to `sees`, reports `kernel.dropped` on exit, and
 * rejects the filter `bad` as a syntax error.
 */
export async function createCaptureFixture() {
  const engine = new FakeEngine();
  const { signal } = new AbortController();
  const labels = { [labelKeys.request]: '{"recipe":"ovn-raft"}', [labelKeys.role]: 'mgmt' };
  await engine.images.import({ tag: 'image', tar: Readable.from([]) }, signal);
  await engine.networks.create(
    { name: 'a-mgmt', lab: 'a', role: 'mgmt', subnet: '10.0.0.0/24', internal: false, labels },
    signal,
  );
  const ids = new Map<string, string>();
  for (const number of [1, 2, 3]) {
    const node = `node-${number}`;
    const networks = [{ name: 'a-mgmt', address: `10.0.0.${number}` }];
    const limits = { needs: [], memoryMiB: 64, pids: 64, environment: {} };
    const id = await engine.nodes.create(
      { ...limits, name: `a-${node}`, lab: 'a', node, image: 'image', networks, labels },
      signal,
    );
    await engine.nodes.start(id);
    ids.set(node, id);
  }
  const tcpdumps = new Map<string, FakeProgram>();
  const kernel = { dropped: 0 };
  engine.onAttach = (program) => {
    tcpdumps.set(program.node.node, program);
    if (program.command.at(-1) === 'bad') {
      program.printError("tcpdump: can't parse filter expression: syntax error\n");
      return program.exit(1);
    }
    program.printError('tcpdump: listening on eth0, link-type EN10MB (Ethernet)\n');
    program.print(buildPcapHeader());
    program.onInput(() => {
      program.printError(`${kernel.dropped} packets dropped by kernel\n`);
      program.exit(0);
    });
  };
  const find = async (lab: string) => {
    const found = await engine.list(lab);
    if (found.nodes.length + found.networks.length === 0) throw createUnknownLabError(lab);
    return found;
  };
  const deps = {
    engine,
    labs: { requireResources: find },
    images: { ensure: () => Promise.resolve('image') },
    recipes,
    pollIntervalMs: 5,
  };
  const open: OpenCapture = async (...args) => {
    const capture = await openCapture(deps, ...args);
    onTestFinished(async () => void (await capture.stop()));
    return capture;
  };
  const notes: string[] = [];
  return {
    engine,
    kernel,
    tcpdumps,
    notes,
    open,
    idOf: (node: string) => ids.get(node) ?? '',
    start: (request: CaptureRequest) => open('a', request, { signal, onNote: (text) => notes.push(text) }),
    sees: (node: string, micros: number, frame: Buffer) =>
      tcpdumps.get(node)?.print(buildPcapRecords([buildCapturedPacket(frame, micros)])),
  };
}

/**
 * Reads a capture to its end, and returns the timestamps of all packets in microseconds together with the result of
 * stopping it.
 */
export async function readCaptureToEnd(capture: Capture) {
  const times: number[] = [];
  for await (const batch of capture.batches()) times.push(...batch.map(({ epochMicros }) => epochMicros));
  return { times, ...(await capture.stop()) };
}
