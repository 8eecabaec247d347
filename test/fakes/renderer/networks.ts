import fc from 'fast-check';
import { gatewayOn, networkOf, routerOf, routerPort, special, switchOf, workload } from '../shared/networks.ts';
import type { LogicalNetwork, PortState, RouterPort, SwitchPort } from '../../../shared/network/network.ts';

/** Names that mean something in XML, DOT, Mermaid or a shell, and names that are empty, equal, wide or long. */
const name = fc.oneof(
  fc.constantFrom('', 'a', 'a', 'web', 'end', '--all', 'W'.repeat(90), '交换机 🌐', 'two\nlines', '\u0003\u202e'),
  fc.constantFrom(
    '<b>x</b>',
    '</text><g>',
    '"] --> x["',
    "it's",
    '&amp;',
    '\\',
    '\\N',
    '$(x) `x`',
    ']]>',
    'var(--ink)',
    '#60;',
  ),
  fc.string({ maxLength: 12 }),
);
const state = fc.constantFrom<PortState>('up', 'up', 'unbound', 'down', 'node-down', 'disabled', 'unknown');
const box = fc.record({
  isRouter: fc.boolean(),
  name,
  portName: name,
  ports: fc.oneof({ arbitrary: fc.nat(8), weight: 12 }, { arbitrary: fc.constant(200), weight: 1 }),
  states: fc.array(state, { minLength: 1, maxLength: 3 }),
  isUplink: fc.nat(4).map((number) => number === 0),
});
const link = fc.record({ a: fc.nat(), b: fc.nat(), name, isGateway: fc.boolean() });

/**
 * Any boxes with any connections: cycles, several between the same two, routers with each other or with themselves, and
 * none.
 */
export const anyNetwork: fc.Arbitrary<LogicalNetwork> = fc
  .record({
    boxes: fc.array(box, { minLength: 1, maxLength: 16, size: 'max' }),
    links: fc.array(link, { maxLength: 20, size: 'max' }),
    hasRouters: fc.nat(5).map((number) => number > 0),
  })
  .map(({ boxes, links, hasRouters }) => {
    const drafts = boxes.map((one, at) => ({
      ...one,
      id: `box-${at}`,
      isRouter: one.isRouter && hasRouters,
      ofRouter: [routerPort(`loose-${at}`, 'fd00:1234:5678:9abc:def0:1234:5678:1/64')].slice(
        0,
        one.ports % 2,
      ) as RouterPort[],
      ofSwitch: [
        ...Array.from({ length: one.ports }, (_, number) => ({
          ...workload(`${one.portName}/${at}/${number}`, `10.${at}.0.${number}`, 'node-1'),
          id: `port-${at}-${number}`,
          state: one.states[number % one.states.length] ?? null,
        })),
        ...(one.isUplink ? [special(`uplink-${at}`, 'localnet')] : []),
      ] as SwitchPort[],
    }));
    for (const [at, { a, b, name, isGateway }] of links.entries()) {
      const ends = [a, b].flatMap((end) => drafts[end % drafts.length] ?? []);
      for (const [end, own] of ends.entries()) {
        const [port, peer] = [`${name}/link-${at}-${end}`, `${name}/link-${at}-${1 - end}`];
        const [id, toRouter] = [`link-${at}-${end}`, ends[1 - end]?.isRouter === true];
        const rest = { id, peer: toRouter ? peer : null, ...(isGateway ? gatewayOn(name, 'node-2') : {}) };
        own.ofRouter.push(routerPort(port, `10.200.${at}.${end}/24`, rest));
        own.ofSwitch.push({ ...special(port, toRouter ? 'router' : 'switch', peer), id });
      }
    }
    return networkOf({
      routers: drafts
        .filter(({ isRouter }) => isRouter)
        .map(({ id, name, ofRouter }) => routerOf(name, ofRouter, { id })),
      switches: drafts
        .filter(({ isRouter }) => !isRouter)
        .map(({ id, name, ofSwitch }) => switchOf(name, ofSwitch, { id })),
    });
  });
