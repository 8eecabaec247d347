import type { EntityView } from '../../../../shared/model/entity.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import type { AgentFacts } from './inventory.ts';

/** Each host's side of each DRBD resource. */
const sidesOf = (all: readonly AgentFacts[]) =>
  all.flatMap(({ node, answers, status }) => (status?.mirrors ?? []).map((mirror) => ({ ...mirror, node, answers })));

/** DRBD resources, as the kernels of their hosts report them. Hosts that do not respond have no state. */
export function mirrorEntities(all: readonly AgentFacts[]): readonly EntityView[] {
  const sides = sidesOf(all);
  return [...new Map(sides.map(({ name, minor }) => [name, minor]))].map(([name, minor]) => {
    const own = sides.filter((side) => side.name === name);
    const states = own.filter(({ answers }) => answers).map(({ connection }) => connection);
    // DRBD needs some seconds to notice that its peer is gone.
    const agreed = states.length === 2 ? 'Connected' : null;
    return {
      kind: 'mirror',
      name,
      command: 'cat /proc/drbd',
      pending: false,
      state: states.find((state) => state !== 'Connected') ?? agreed,
      on: own.map(({ node, answers, role, disk }) => ({
        node,
        state: answers && role !== null ? `${role}, ${disk}` : null,
      })),
      facts: [
        { label: 'Device', value: `/dev/drbd${minor}` },
        { label: 'Really', value: 'a DRBD resource' },
      ],
    };
  });
}

/** Mirrors whose data is no longer copied to their other host. */
export function mirrorWarnings(all: readonly AgentFacts[]): readonly Warning[] {
  return sidesOf(all)
    .filter(
      ({ answers, connection, disk }) =>
        answers && disk !== 'Inconsistent' && ['WFConnection', 'StandAlone'].includes(connection),
    )
    .map(({ name, node, connection }) => ({
      code: 'mirror/alone',
      message: `The mirror ${name} on ${node} is not connected to its other host (${connection}), so writes are not copied.`,
      fix:
        connection === 'StandAlone' ? `On ${node}: \`drbdadm connect ${name}\`` : 'Start or reconnect the other host.',
      node,
    }));
}
