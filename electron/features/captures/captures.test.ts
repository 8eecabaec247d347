import { expect, it, vi } from 'vitest';
import type { CaptureState } from '../../../shared/model/capture.ts';
import { createCaptureFixture } from '../../../test/fakes/captures/captured-lab.ts';
import { udpFrame } from '../../../test/fakes/captures/frames.ts';
import { PcapReader } from '../../lib/pcap.ts';
import { Captures } from './captures.ts';

const { signal } = new AbortController();

async function started(keep?: () => Promise<void>) {
  const lab = await createCaptureFixture();
  const captures = new Captures(lab.open, keep);
  const states: CaptureState[] = [];
  captures.watch('a', (state) => states.push(state));
  await captures.start('a', { nodes: ['node-1'] }, signal);
  return { lab, captures, now: () => states.at(-1)?.capture, id: states.at(-1)?.capture?.id ?? '' };
}

it('gives rows by their index, and the file in parts', async () => {
  const { lab, captures, now, id } = await started();
  for (let count = 1; count <= 40; count++) {
    lab.sees('node-1', count, udpFrame([1, 9], [2, 9], 'x'.repeat(60_000)));
    if (count % 20 === 0) await vi.waitFor(() => expect(now()?.packets).toBe(count));
  }
  await captures.stop('a');
  expect(now()).toMatchObject({ end: { reason: 'stopped' }, conversations: [{ from: 'node-1', packets: 40 }] });
  expect(captures.require(id).getRows(38, 5)).toMatchObject([{ number: 39 }, { number: 40 }]);
  const first = captures.require(id).readChunk(0);
  const second = captures.require(id).readChunk(first.nextCursor ?? 0);
  const file = Buffer.concat([first, second].map(({ base64 }) => Buffer.from(base64, 'base64')));
  expect([new PcapReader().push(file).length, file.length, second.nextCursor]).toEqual([40, now()?.bytes, null]);
});

it('keeps the last capture if a new one fails, and replaces it once if the button is pressed twice', async () => {
  const { lab, captures, now, id } = await started();
  await expect(captures.start('a', { nodes: [], filter: 'bad' }, signal)).rejects.toMatchObject({ field: 'filter' });
  expect(now()).toMatchObject({ id, end: null });
  const twice = await Promise.allSettled([1, 2].map(() => captures.start('a', { nodes: ['node-2'] }, signal)));
  expect(twice).toMatchObject([{ status: 'fulfilled' }, { reason: { code: 'lab/busy' } }]);
  expect(await lab.engine.sidecars.list('a')).toEqual([expect.stringContaining('node-2')]);
  expect(() => captures.require(id)).toThrow('replaced');
  await captures.close();
  expect([now(), await lab.engine.sidecars.list('a')]).toEqual([null, []]);
});

async function withFullDisk() {
  const all = await started(() => Promise.reject(new Error('The disk is full.')));
  all.lab.sees('node-1', 1, udpFrame([1, 9], [2, 9], 'x'));
  await vi.waitFor(() => expect(all.now()?.packets).toBe(1));
  return all;
}

it('stays open once if it is closed and cannot be stored, so that its packets can still be saved', async () => {
  const { captures, now } = await withFullDisk();
  await expect(captures.dismiss('a')).rejects.toThrow('The disk is full.');
  expect(now()).toMatchObject({ packets: 1, notes: ['This capture was not stored in Results. The disk is full.'] });
  await captures.dismiss('a');
  expect(now()).toBeNull();
});

it('says in a new capture that the one it has replaced was not stored', async () => {
  const { captures, now } = await withFullDisk();
  await captures.start('a', { nodes: ['node-2'] }, signal);
  expect(now()?.notes).toEqual(['The previous capture was not stored in Results. The disk is full.']);
  await captures.close();
});
