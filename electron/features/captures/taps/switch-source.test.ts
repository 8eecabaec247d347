import type { Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import { expect, it, vi } from 'vitest';
import { udpFrame } from '../../../../test/fakes/captures/frames.ts';
import { MachinePort, EthernetSwitch } from '../../../engines/vm/owner/switch.ts';
import { captureSwitchFrames } from '../../../engines/vm/owner/wiretap.ts';
import { createSwitchTapSource } from './switch-source.ts';
import { PacketTap } from './tap.ts';

/** A switch with three machines that knows where they are, and a tap on node-1. */
function tapped() {
  const network = new EthernetSwitch();
  const ports = [1, 2, 3].map((number) => new MachinePort(`node-${number}`, new PassThrough() as unknown as Socket));
  const send = (from: number, to: number, text: string) =>
    network.forward(
      ports[from - 1] as MachinePort,
      Buffer.concat([Buffer.alloc(4), udpFrame([from, 1], [to, 1], text)]),
    );
  for (const from of [1, 2, 3]) send(from, 9, '');
  const stream = new PassThrough();
  captureSwitchFrames(network, 'node-1', stream);
  const tap = new PacketTap({ node: 'node-1', network: 'mgmt' }, createSwitchTapSource(stream), () => {});
  const texts: string[] = [];
  const read = () => {
    for (; tap.oldestQueued !== undefined; tap.shift())
      texts.push(tap.oldestQueued.packet.bytes.toString('latin1', 42, 50));
    return texts;
  };
  return { send, tap, read };
}

it('gets the frames from and to its machine, and those for all', async () => {
  const { send, tap, read } = tapped();
  send(1, 2, 'out');
  send(2, 3, 'others');
  send(3, 1, 'in');
  send(2, 9, 'all');
  await vi.waitFor(() => expect(read()).toEqual(['out', 'in', 'all']));
  await tap.stop();
  expect([tap.hasEnded, tap.droppedCount, tap.errorOutput]).toEqual([true, 0, '']);
});

it('counts the frames for which a slow reader has no room', async () => {
  const { send, tap, read } = tapped();
  for (let count = 0; count < 300; count++) send(1, 9, 'x'.repeat(60_000));
  await vi.waitFor(() => expect(read().length + (tap.droppedCount ?? 0)).toBe(300));
  expect(tap.droppedCount).toBeGreaterThan(0);
});
