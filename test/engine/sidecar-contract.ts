import { expect, it } from 'vitest';
import { signal, type ContractLab } from './contract-lab.ts';
import { buildLinkFault, type LinkLab } from './link-lab.ts';

const poll = { timeout: 30_000, interval: 200 };

/** Registers the link fault tests that are specific to engines on which sidecar containers apply the faults. */
export function testSidecars(fixture: ContractLab, lab: LinkLab): void {
  const listSidecars = () => fixture.engine.sidecars.list(fixture.lab);
  const underlay = { network: 'underlay' } as const;
  /** Two faults that node 2's sidecar applies: one with rules, and one with a tap device. */
  const node2Faults = [buildLinkFault(1, 2), buildLinkFault(2, 3, { loss: 100, ...underlay })];
  const countArrivals = async () => [await lab.arrived(1, 2), await lab.arrived(2, 3, underlay)];
  const run = async (command: readonly string[], until = signal) => {
    const node = await fixture.found(lab.id(1));
    return fixture.engine.sidecars.run({ node, purpose: 'test', image: await lab.image(), command, needs: [] }, until);
  };

  it('one has its streams and its exit code, and is gone after its end or its signal', async () => {
    const sidecar = await run(['sh', '-c', 'cat; echo err >&2; exit 3']);
    const got = { out: '', err: '' };
    sidecar.onData((bytes) => (got.out += Buffer.from(bytes).toString()));
    sidecar.onStderr((bytes) => (got.err += Buffer.from(bytes).toString()));
    sidecar.write(Buffer.from('in\n'));
    await expect.poll(() => got.out, poll).toBe('in\n');
    sidecar.endInput();
    expect([await new Promise((resolve) => sidecar.onEnd(resolve)), got.err]).toEqual([3, 'err\n']);
    const stop = new AbortController();
    await run(['sleep', '600'], stop.signal);
    stop.abort();
    await expect.poll(listSidecars, poll).toEqual([]);
  });

  it('virtual IP addresses of a peer have its faults', async () => {
    const shared = `${fixture.net}.31.100`;
    await lab.set(buildLinkFault(1, 2), buildLinkFault(3, 1, { delayMs: 600 }));
    // Some engines give a restarted node a different Ethernet address.
    await fixture.engine.nodes.kill(lab.id(1));
    await lab.start(1);
    const [, device = ''] = (await lab.beside(1, 'ip', '-o', 'address', 'show', 'to', lab.address(1))).split(' ');
    await lab.beside(1, 'ip', 'address', 'add', `${shared}/24`, 'dev', device);
    await lab.arrived(1, 2, { source: shared });
    expect([await lab.arrived(1, 2, { source: shared }), await lab.arrived(1, 3, { source: shared })]).toEqual([0, 1]);
    expect([await lab.answersWithin(3, shared, 0.45), await lab.answersWithin(3, shared, 30)]).toEqual([false, true]);
  });

  it('a restart by hand ends the faults that this node applied, and only the others are shown', async () => {
    await lab.set(...node2Faults, buildLinkFault(2, 1));
    await lab.byHand('restart', '-t', '0', `${fixture.lab}-node-2`);
    await lab.greet(2);
    expect(await lab.shown()).toEqual([buildLinkFault(2, 1)]);
    expect([await lab.arrived(2, 1), ...(await countArrivals())]).toEqual([0, 1, 1]);
    await fixture.engine.nodes.kill(lab.id(2));
    await lab.start(2);
    expect(await lab.shown()).toEqual([buildLinkFault(2, 1)]);
    expect(await listSidecars()).toHaveLength(1);
  });

  it.each([
    ['its container is killed', (name: string) => ['kill', name]],
    ['its container is removed', (name: string) => ['rm', '--force', name]],
    ['its program is killed', (name: string) => ['exec', name, 'sh', '-c', buildKillScript('quorate-links')]],
    ['its nft is killed', (name: string) => ['exec', name, 'sh', '-c', buildKillScript('nft')]],
  ])('nothing acts or is shown after %s', async (_how, words) => {
    await lab.set(...node2Faults);
    expect(await countArrivals()).toEqual([0, 0]);
    const [name = ''] = await listSidecars();
    // The exec may fail, because its container exits.
    await lab.byHand(...words(name)).catch(() => undefined);
    await expect.poll(listSidecars, poll).toEqual([]);
    expect([await lab.shown(), await countArrivals()]).toEqual([[], [1, 1]]);
  });

  it('healing leaves no rule, filter or device, also none of the sidecars that were killed', async () => {
    await lab.set(...node2Faults);
    await lab.change(() => []);
    expect(await lab.beside(2, 'sh', '-c', 'nft list tables; tc qdisc; ip link')).not.toMatch(/quorate|clsact/);
  });

  it('a change that fails on one node is taken back on the others', async () => {
    await lab.set(buildLinkFault(1, 2));
    // The sidecar's program refuses a negative port, in the same way as a feature that the kernel lacks.
    await expect(
      lab.set(buildLinkFault(3, 2), buildLinkFault(2, 1), buildLinkFault(3, 1, { delayMs: 5, port: -1 })),
    ).rejects.toMatchObject({
      code: 'engine/refused',
      detail: expect.stringContaining('port=-1') as string,
    });
    expect([await lab.shown(), await lab.arrived(3, 2), await lab.arrived(1, 2)]).toEqual([
      [buildLinkFault(1, 2)],
      1,
      0,
    ]);
  });

  it('faults go on in the next container of a node, and end with its last one', async () => {
    await lab.set(...node2Faults);
    await fixture.engine.nodes.remove(lab.id(2), { keepVolumes: true });
    expect(await lab.shown()).toEqual([]);
    await lab.add(2);
    expect([await lab.shown(), await countArrivals()]).toEqual([node2Faults, [0, 0]]);
    await run(['sleep', '600']);
    await fixture.removeNodes();
    expect(await listSidecars()).toEqual([]);
  });
}

/** Returns a script that kills the processes of this name. The image has no pgrep. */
const buildKillScript = (program: string) =>
  `for p in /proc/[0-9]*; do [ "$(cat $p/comm)" = ${program} ] && kill -9 \${p#/proc/}; done`;
