import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { captureLimits } from '../../../shared/model/capture.ts';
import { createCaptureFixture } from '../../../test/fakes/captures/captured-lab.ts';
import { udpFrame } from '../../../test/fakes/captures/frames.ts';
import { PcapReader } from '../../lib/pcap.ts';
import { Results } from './results.ts';
import type { CaptureStore } from '../captures/capture-store.ts';
import { Captures } from '../captures/captures.ts';
import { CaptureResults } from './capture-results.ts';

it('keeps a capture that still ran when the app ended, and the packets of the newest only', async () => {
  const state = await mkdtemp(join(tmpdir(), 'quorate-captures-'));
  onTestFinished(() => rm(state, { recursive: true }));
  const [lab, results] = [await createCaptureFixture(), new Results(state)];
  const kept = new CaptureResults(state, results);
  const ended: CaptureStore[] = [];
  const captures = new Captures(lab.open, (name, capture) => (ended.push(capture), kept.store(name, capture)));
  let packets = 0;
  captures.watch('a', ({ capture }) => (packets = capture?.packets ?? 0));
  await captures.start('a', { nodes: ['node-1'] }, new AbortController().signal);
  for (let count = 1; count <= 20; count++) lab.sees('node-1', count, udpFrame([1, 9], [2, 9], 'x'.repeat(60_000)));
  await vi.waitFor(() => expect(packets).toBe(20));
  await captures.close();

  const [{ id = '', figures = null } = {}] = results.list();
  expect(figures).toMatchObject({ place: 'on node-1', packets: 20 });
  expect(await results.readReport('capture', id)).toMatchObject({ traffic: [{ from: 'node-1', packets: 20 }] });
  const first = await kept.readChunk(id, 0);
  const parts = [first, await kept.readChunk(id, first.nextCursor ?? 0)];
  expect(parts[1]?.nextCursor).toBeNull();
  expect(new PcapReader().push(Buffer.concat(parts.map(({ base64 }) => Buffer.from(base64, 'base64'))))).toHaveLength(
    20,
  );

  for (const { view, startedAt } of ended)
    for (let later = 1; later <= captureLimits.files; later++)
      await kept.store('a', { view, startedAt: startedAt + later, wholeFile: Buffer.alloc(1) });
  await expect(kept.readChunk(id, 0)).rejects.toThrow('The packets of this capture are gone.');
  expect(results.list()).toHaveLength(captureLimits.files + 1);
});
