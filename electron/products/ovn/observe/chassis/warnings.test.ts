import { expect, test } from 'vitest';
import type { TunnelView } from '../../../../../shared/model/lab.ts';
import { ChassisDelays } from './delays.ts';
import { chassisWarnings, type ChassisFacts } from './warnings.ts';

const openedAt = 1_000_000;

interface Lab {
  /** What is different about node-3. Null: it is stopped or cut. */
  readonly third?: Partial<ChassisFacts> | null;
  /** The state of its tunnels. */
  readonly state?: TunnelView['state'];
  readonly southboundWorks?: boolean;
}

/** The first second at which a lab that is like this from second `begin` on has warnings, and these warnings. */
function firstWarnings({ third = {}, state = 'up', southboundWorks = true }: Lab, begin: number) {
  const services = { controller: 'chassis', vswitchd: 'switch' };
  const delays = new ChassisDelays(openedAt);
  const good = (node: string): ChassisFacts => ({ node, since: 0, timeoutFactor: 1, fault: null, registered: true });
  const chassis = [good('node-1'), good('node-2'), ...(third === null ? [] : [{ ...good('node-3'), ...third }])];
  const tunnels = ['node-1', 'node-2'].map((from) => ({ from, to: 'node-3', type: 'geneve', state }));
  for (let second = begin; second < begin + 120; second++) {
    const found = delays.round(openedAt + second * 1000, (isDue) =>
      chassisWarnings({ lab: 'a', services, chassis, tunnels, southboundWorks }, isDue),
    );
    if (found.length > 0) return { after: second - begin, found };
  }
  return null;
}

test('dead tunnels of one node get one warning: at once at the first look, else after 5 s', () => {
  const message = "Packets do not cross node-3's tunnels to node-1 and node-2, although the nodes are running.";
  expect(firstWarnings({ state: 'down' }, 2)).toMatchObject({
    after: 0,
    found: [{ code: 'tunnel/down', node: 'node-3', message }],
  });
  expect(firstWarnings({ state: 'down' }, 60)?.after).toBe(5);
});

test('a node that has just started gets time for its daemons and tunnels', () => {
  const since = openedAt - 1000;
  expect(firstWarnings({ state: 'down', third: { since } }, 0)?.after).toBe(14);
  expect(firstWarnings({ third: { since, fault: 'controller-absent' } }, 0)?.after).toBe(15);
});

test('a chassis that does not work is named as the cause, instead of its tunnels', () => {
  expect(firstWarnings({ state: 'down', third: { fault: 'bridge-absent' } }, 0)).toMatchObject({
    after: 3,
    found: [
      {
        code: 'chassis/not-working',
        node: 'node-3',
        fix: 'Start ovs-vswitchd: `quorate exec a node-3 -- sv up switch`',
      },
    ],
  });
  expect(firstWarnings({ third: { registered: false } }, 0)?.after).toBe(25);
});

test.each<[string, Lab]>([
  ['tunnels to a node that is stopped or cut', { state: 'down', third: null }],
  ['tunnels that are not known', { state: 'unknown' }],
  ['a chassis without a working Southbound', { third: { fault: 'controller-disconnected' }, southboundWorks: false }],
  ['tunnels with one end without a working Southbound', { state: 'half', southboundWorks: false }],
])('there is no warning about %s', (_what, lab) => {
  expect(firstWarnings(lab, 0)).toBeNull();
});
