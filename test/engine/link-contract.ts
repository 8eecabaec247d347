import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { EngineEvent } from '../../electron/engines/found-resources.ts';
import { findUnsupportedFeature } from '../../electron/engines/unsupported-features.ts';
import { ContractLab, signal } from './contract-lab.ts';
import { buildLinkFault, LinkLab } from './link-lab.ts';
import { testSidecars } from './sidecar-contract.ts';
import type { EngineUnderTestSource } from './subjects.ts';

const poll = { timeout: 30_000, interval: 200 };

/**
 * Registers the tests that every engine with link faults (cuts, loss, delay, rate limits) must pass. All engines but
 * the fake one are also checked with real packets.
 */
export function testLinks(source: EngineUnderTestSource): void {
  const fixture = new ContractLab(source);
  const lab = new LinkLab(fixture);
  beforeAll(async () => {
    await fixture.open();
    // Docker's packet filter drops all traffic in the internal networks of a Podman on the same host. Faults behave the
    // same in non-internal networks.
    await fixture.twoNetworks({
      isUnderlayInternal: findUnsupportedFeature(fixture.engine, ['internal-traffic']) === undefined,
    });
    await Promise.all([1, 2, 3].map((node) => lab.add(node)));
  }, 600_000);
  afterEach(() => lab.change(() => []).then(() => undefined));
  afterAll(() => fixture.close());

  describe('faults of links', () => {
    it('are listed, come with an event and with the lines of their preview, and are no nodes', async () => {
      const { engine } = fixture;
      const following = new AbortController();
      const events: EngineEvent[] = [];
      const keep = (event: EngineEvent) => void (event.lab === fixture.lab && events.push(event));
      await engine.events(keep, () => undefined, following.signal);
      const links = [
        buildLinkFault(1, 2),
        buildLinkFault(2, 3, { delayMs: 20, jitterMs: 5, rateKbit: 900, port: 7, network: 'underlay' }),
      ];
      const preview = await engine.links.previewCommands(fixture.lab, () => links, await lab.image());
      expect(await lab.shown()).toEqual([]);
      const lines: string[] = [];
      await engine.links.change(fixture.lab, () => links, {
        signal,
        ensureImage: lab.image,
        onCommand: (line) => lines.push(line),
      });
      expect(await lab.shown()).toEqual(links);
      expect(lines).toEqual(preview);
      expect(lines).not.toEqual([]);
      expect(await engine.links.previewCommands(fixture.lab, () => links, await lab.image())).toEqual([]);
      expect((await engine.list(fixture.lab)).nodes.map(({ node }) => node)).toEqual(['node-1', 'node-2', 'node-3']);
      await expect.poll(() => events.at(-1), poll).toMatchObject({ kind: 'network', action: 'links' });
      expect(events.filter(({ kind, action }) => kind === 'node' && action === 'create')).toEqual([]);
      following.abort();
      await lab.change(() => []);
      expect([await lab.shown(), await engine.sidecars.list(fixture.lab)]).toEqual([[], []]);
    });

    it('all count if they are set at the same time', async () => {
      const links = [buildLinkFault(1, 2), buildLinkFault(1, 3), buildLinkFault(3, 2)];
      await Promise.all([...links, ...links].map((link) => lab.set(link)));
      expect(await lab.shown()).toEqual(links);
    });
  });

  const withTraffic = (define: typeof testPackets) => () => {
    beforeEach(({ skip }) => {
      const lack = findUnsupportedFeature(fixture.engine, ['traffic']);
      skip(lack !== undefined, `${lack?.message} ${lack?.why}`);
    });
    define(fixture, lab);
  };
  if (source.name !== 'fake') describe('real packets', withTraffic(testPackets));
  if (source.name !== 'fake' && source.name !== 'vm') describe('sidecars', withTraffic(testSidecars));
}

/** Registers the tests that send real packets between nodes, and check that faults drop or delay them. */
function testPackets(fixture: ContractLab, lab: LinkLab): void {
  it.each(['mgmt', 'underlay'] as const)('pass in %s without a fault', async (network) => {
    expect([await lab.arrived(1, 2, { network }), await lab.arrived(2, 3, { network })]).toEqual([1, 1]);
  });

  it.each(['mgmt', 'underlay'] as const)(
    'a cut in %s stops one direction of one link, until it is healed',
    async (network) => {
      await lab.set(buildLinkFault(1, 2, { loss: 100, network }));
      const other = network === 'mgmt' ? 'underlay' : 'mgmt';
      expect({
        cut: await lab.arrived(1, 2, { network }),
        back: await lab.arrived(2, 1, { network }),
        third: await lab.arrived(3, 2, { network }),
        otherNetwork: await lab.arrived(1, 2, { network: other }),
      }).toEqual({ cut: 0, back: 1, third: 1, otherNetwork: 1 });
      await lab.change(() => []);
      expect(await lab.arrived(1, 2, { network })).toBe(1);
    },
  );

  it.each(['mgmt', 'underlay'] as const)(
    'in %s, one port is cut while the others lose their share',
    async (network) => {
      await lab.set(buildLinkFault(1, 2, { loss: 100, port: 7, network }), buildLinkFault(1, 2, { loss: 30, network }));
      expect(await lab.arrived(1, 2, { network, port: 7, count: 20 })).toBe(0);
      // The tolerance is six standard deviations.
      expect(Math.abs((await lab.arrived(1, 2, { network, count: 1000 })) - 700)).toBeLessThan(90);
      expect(await lab.arrived(2, 2, { network, port: 7 })).toBe(1);
    },
  );

  it('a delay holds packets back and loses none, and a rate lets only so many pass', async () => {
    await lab.set(buildLinkFault(1, 2, { delayMs: 600, jitterMs: 100 }), buildLinkFault(1, 3, { rateKbit: 80 }));
    expect(await lab.answersWithin(1, lab.address(2), 0.45)).toBe(false);
    expect(await lab.answersWithin(1, lab.address(2), 30)).toBe(true);
    const before = await lab.counted(2);
    await lab.arrived(1, 2, { count: 50 });
    await expect.poll(() => lab.counted(2), poll).toBe(before + 50);
    // At this rate, ten of these datagrams pass per second.
    const passed = await lab.arrived(1, 3, { count: 300, bytes: 958 });
    expect(passed).toBeGreaterThan(0);
    expect(passed).toBeLessThan(150);
  });

  it('a fault ends by itself, and leaves the lasting one below it', async () => {
    const until = Date.now() + 10_000 * Math.min(fixture.timeoutFactor, 3);
    const lasting = buildLinkFault(1, 2, { loss: 100, port: 7 });
    await lab.set(lasting, buildLinkFault(1, 2, { loss: 100, until }), buildLinkFault(1, 3, { loss: 100, until }));
    expect(await lab.arrived(1, 2)).toBe(0);
    await expect.poll(() => lab.arrived(1, 2), { ...poll, timeout: 60_000 }).toBe(1);
    expect(Date.now()).toBeGreaterThan(until);
    expect(await lab.shown()).toEqual([lasting]);
    expect([await lab.arrived(1, 3), await lab.arrived(1, 2, { port: 7 })]).toEqual([1, 0]);
    await expect.poll(async () => (await fixture.engine.sidecars.list(fixture.lab)).length, poll).toBeLessThan(2);
  });

  it('faults act after a node was killed, given another fault and started', async () => {
    const links = [buildLinkFault(1, 2), buildLinkFault(2, 3, { loss: 100, network: 'underlay' })];
    await lab.set(buildLinkFault(1, 2));
    await fixture.engine.nodes.kill(lab.id(2));
    await lab.set(...links);
    await lab.start(2);
    expect(await lab.shown()).toEqual(links);
    const tried = [await lab.arrived(1, 2), await lab.arrived(2, 3, { network: 'underlay' }), await lab.arrived(3, 2)];
    expect(tried).toEqual([0, 0, 1]);
  });

  it('faults act after a node was disconnected and connected again', async () => {
    const { nodes } = fixture.engine;
    await lab.set(buildLinkFault(1, 2), buildLinkFault(2, 3, { delayMs: 600 }));
    await nodes.disconnect(lab.id(2), fixture.mgmt);
    await nodes.connect(lab.id(2), fixture.mgmt, lab.address(2));
    await expect.poll(() => lab.arrived(2, 1), poll).toBe(1);
    await lab.greet(2);
    expect([await lab.arrived(1, 2), await lab.arrived(3, 2)]).toEqual([0, 1]);
    expect(await lab.answersWithin(2, lab.address(3), 0.45)).toBe(false);
    expect(await lab.answersWithin(2, lab.address(3), 30)).toBe(true);
  });

  it('faults can be set on a paused node', async () => {
    await fixture.engine.nodes.pause(lab.id(2));
    await lab.set(buildLinkFault(1, 2)).finally(() => fixture.engine.nodes.unpause(lab.id(2)));
    expect([await lab.shown(), await lab.arrived(1, 2)]).toEqual([[buildLinkFault(1, 2)], 0]);
  });
}
