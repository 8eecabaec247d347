import { describe, expect, it, vi } from 'vitest';
import { createCaptureFixture, readCaptureToEnd } from '../../../test/fakes/captures/captured-lab.ts';
import { udpFrame } from '../../../test/fakes/captures/frames.ts';

const frame = (from: number, to: number, text = '') => udpFrame([from, 1], [to, 1], text);

describe('packets', () => {
  it('of several nodes come by time, once each, unless they were sent twice', async () => {
    const lab = await createCaptureFixture();
    const capture = await lab.start({ nodes: [], packets: 4 });
    const read = readCaptureToEnd(capture);
    for (const micros of [11, 31]) lab.sees('node-2', micros, frame(1, 2));
    lab.sees('node-2', 40, frame(2, 3));
    await new Promise((resolve) => setImmediate(resolve));
    for (const micros of [10, 30]) lab.sees('node-1', micros, frame(1, 2));
    lab.sees('node-3', 20, frame(3, 9));
    expect(await read).toMatchObject({ times: [10, 20, 30, 40], text: 'The limit of 4 packets was reached.' });
  });

  it('of a link are only those between its nodes', async () => {
    const lab = await createCaptureFixture();
    const capture = await lab.start({ nodes: ['node-1', 'node-2'], link: true });
    for (const [micros, one] of [frame(1, 2), frame(1, 3), frame(2, 1), frame(9, 1)].entries())
      lab.sees('node-1', micros, one);
    await capture.stop();
    expect(await readCaptureToEnd(capture)).toMatchObject({ times: [0, 2], reason: 'stopped', dropped: 0 });
  });

  it('wait in the source while nobody reads', async () => {
    const lab = await createCaptureFixture();
    const capture = await lab.start({ nodes: ['node-1'], packets: 200 });
    const pause = vi.spyOn(lab.tcpdumps.get('node-1') as unknown as { pause(): void }, 'pause');
    for (let count = 0; count < 200; count++) lab.sees('node-1', count, frame(1, 2, 'x'.repeat(60_000)));
    await vi.waitFor(() => expect(pause).toHaveBeenCalledOnce());
    expect((await readCaptureToEnd(capture)).times).toHaveLength(200);
  });
});

describe('it ends, and leaves no tcpdump', () => {
  it('before the file would be too large, and says what the kernel has dropped', async () => {
    const lab = await createCaptureFixture();
    lab.kernel.dropped = 7;
    const capture = await lab.start({ nodes: ['node-1', 'node-2'], bytes: 1000 });
    for (const micros of [1, 2, 3]) lab.sees('node-1', micros, frame(1, 2, 'x'.repeat(400)));
    lab.sees('node-2', 4, frame(2, 1));
    const end = { reason: 'limit', text: 'The size limit of 1.0 kB was reached.', dropped: 14 };
    expect(await readCaptureToEnd(capture)).toEqual({ times: [1, 2], ...end });
    expect([capture.pcapFileBytes, await lab.engine.sidecars.list('a')]).toEqual([24 + 2 * (16 + 442), []]);
  });

  it('at its time limit', async () => {
    const lab = await createCaptureFixture();
    const capture = await lab.start({ nodes: ['node-1'], seconds: 0.01 });
    expect(await readCaptureToEnd(capture)).toMatchObject({ reason: 'limit' });
    expect(await lab.engine.sidecars.list('a')).toEqual([]);
  });

  it('when the last of its nodes is gone', async () => {
    const lab = await createCaptureFixture();
    const read = readCaptureToEnd(await lab.start({ nodes: ['node-1', 'node-2'] }));
    await lab.engine.nodes.kill(lab.idOf('node-1'));
    await vi.waitFor(() => expect(lab.notes).toEqual(['node-1 has stopped. The capture goes on elsewhere.']));
    expect(await lab.engine.sidecars.list('a')).toHaveLength(1);
    await lab.engine.nodes.disconnect(lab.idOf('node-2'), 'a-mgmt');
    expect(await read).toMatchObject({ reason: 'gone', text: 'node-1 has stopped. node-2 was disconnected.' });
  });

  it('with its lab', async () => {
    const lab = await createCaptureFixture();
    const read = readCaptureToEnd(await lab.start({ nodes: ['node-1'] }));
    await Promise.all(['node-1', 'node-2', 'node-3'].map((node) => lab.engine.nodes.remove(lab.idOf(node))));
    expect(await read).toMatchObject({ reason: 'gone', text: 'a was destroyed.', dropped: null });
  });

  it('if a tcpdump fails later', async () => {
    const lab = await createCaptureFixture();
    const read = readCaptureToEnd(await lab.start({ nodes: [] }));
    lab.tcpdumps.get('node-2')?.printError('tcpdump: out of memory\n');
    lab.tcpdumps.get('node-2')?.exit(1);
    const text = 'The capture on node-2 has ended early. tcpdump: out of memory';
    expect(await read).toMatchObject({ reason: 'failed', text });
    expect(await lab.engine.sidecars.list('a')).toEqual([]);
  });

  it('if it cannot start on one node', async () => {
    const lab = await createCaptureFixture();
    const listen = lab.engine.onAttach;
    lab.engine.onAttach = (program) => (program.node.node === 'node-3' ? program.exit(1) : listen(program));
    await expect(lab.start({ nodes: [] })).rejects.toMatchObject({ message: 'Cannot capture on node-3.' });
    expect(await lab.engine.sidecars.list('a')).toEqual([]);
  });
});

it.each([
  [{ nodes: ['node-9'] }, 'a has no node "node-9".'],
  [{ nodes: ['node-3'] }, 'node-3 is stopped.'],
  [{ nodes: [], network: 'bridge' }, 'a has no network "bridge".'],
  [{ nodes: ['node-1', 'node-1'], link: true }, 'A link needs two different nodes.'],
  [{ nodes: [], filter: 'a\0' }, 'A filter must be text of at most 4000 characters.'],
  [{ nodes: [], filter: 'bad' }, "tcpdump: can't parse filter expression: syntax error"],
])('refuses %j', async (request, message) => {
  const lab = await createCaptureFixture();
  await lab.engine.nodes.kill(lab.idOf('node-3'));
  await expect(lab.start(request)).rejects.toMatchObject({ message });
});

it('leaves out stopped nodes, and networks that are not those of the lab', async () => {
  const lab = await createCaptureFixture();
  const own = { name: 'own', lab: 'b', role: 'mgmt', subnet: '10.1.0.0/24', internal: false, labels: {} };
  await lab.engine.networks.create(own, new AbortController().signal);
  await lab.engine.nodes.connect(lab.idOf('node-1'), 'own', '10.1.0.1');
  await lab.engine.nodes.kill(lab.idOf('node-3'));
  await lab.start({ nodes: [] });
  expect(await lab.engine.sidecars.list('a')).toHaveLength(2);
  expect(lab.notes).toEqual(['node-3 is stopped, so nothing is captured there.']);
});

it('is refused by an engine without sidecars and switches', async () => {
  const lab = await createCaptureFixture();
  Reflect.deleteProperty(lab.engine.traits, 'hasSidecars');
  await expect(lab.start({ nodes: [] })).rejects.toMatchObject({ code: 'input/invalid', field: 'lab' });
});
