import fc from 'fast-check';
import {
  gatewayOverrides,
  buildTestNetwork,
  buildTestRouter,
  routerPort,
  typedSwitchPort,
  buildTestSwitch,
  workloadSwitchPort,
} from '../shared/networks.ts';
import type { LogicalNetwork, PortState, RouterPort, SwitchPort } from '../../../shared/network/network.ts';

/**
 * Generates awkward names: those with special meaning in XML, DOT, Mermaid or a shell, and empty, duplicate, wide or
 * long ones.
 */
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
 * A fast-check generator of OVN logical networks, for property tests. It connects switches and routers (boxes) at
 * random, including cycles, parallel links, router-to-router links, self-links and no links at all.
 */
export const anyNetwork: fc.Arbitrary<LogicalNetwork> = fc
  .record({
    boxes: fc.array(box, { minLength: 1, maxLength: 16, size: 'max' }),
    links: fc.array(link, { maxLength: 20, size: 'max' }),
    hasRouters: fc.nat(5).map((number) => number > 0),
  })
  .map(({ boxes, links, hasRouters }) => {
    const drafts = boxes.map((one, index) => ({
      ...one,
      id: `box-${index}`,
      isRouter: one.isRouter && hasRouters,
      ofRouter: [routerPort(`loose-${index}`, 'fd00:1234:5678:9abc:def0:1234:5678:1/64')].slice(
        0,
        one.ports % 2,
      ) as RouterPort[],
      ofSwitch: [
        ...Array.from({ length: one.ports }, (_, number) => ({
          ...workloadSwitchPort(`${one.portName}/${index}/${number}`, `10.${index}.0.${number}`, 'node-1'),
          id: `port-${index}-${number}`,
          state: one.states[number % one.states.length] ?? null,
        })),
        ...(one.isUplink ? [typedSwitchPort(`uplink-${index}`, 'localnet')] : []),
      ] as SwitchPort[],
    }));
    for (const [index, { a, b, name, isGateway }] of links.entries()) {
      const ends = [a, b].flatMap((end) => drafts[end % drafts.length] ?? []);
      for (const [end, draft] of ends.entries()) {
        const [port, peer] = [`${name}/link-${index}-${end}`, `${name}/link-${index}-${1 - end}`];
        const [id, toRouter] = [`link-${index}-${end}`, ends[1 - end]?.isRouter === true];
        const overrides = { id, peer: toRouter ? peer : null, ...(isGateway ? gatewayOverrides(name, 'node-2') : {}) };
        draft.ofRouter.push(routerPort(port, `10.200.${index}.${end}/24`, overrides));
        draft.ofSwitch.push({ ...typedSwitchPort(port, toRouter ? 'router' : 'switch', peer), id });
      }
    }
    return buildTestNetwork({
      routers: drafts
        .filter(({ isRouter }) => isRouter)
        .map(({ id, name, ofRouter }) => buildTestRouter(name, ofRouter, { id })),
      switches: drafts
        .filter(({ isRouter }) => !isRouter)
        .map(({ id, name, ofSwitch }) => buildTestSwitch(name, ofSwitch, { id })),
    });
  });
