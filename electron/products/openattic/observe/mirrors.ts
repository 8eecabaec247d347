import type { EntityView } from '../../../../shared/model/entity.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import type { AgentFacts } from './inventory.ts';

/**
 * Lists the sides of all mirrors. A mirror is a DRBD resource, which replicates a volume between two hosts, and a side
 * is its state on one of them.
 */
const listSides = (agents: readonly AgentFacts[]) =>
  agents.flatMap(({ node, answers, status }) =>
    (status?.mirrors ?? []).map((mirror) => ({ ...mirror, node, answers })),
  );

/**
 * Builds an entity for each DRBD resource, as the kernels of its hosts report it. Hosts that do not respond have no
 * state.
 */
export function buildMirrorEntities(agents: readonly AgentFacts[]): readonly EntityView[] {
  const sides = listSides(agents);
  const deviceNumberByMirror = new Map(sides.map(({ name, minor }) => [name, minor]));
  return [...deviceNumberByMirror].map(([name, minor]) => {
    const mirrorSides = sides.filter((side) => side.name === name);
    const connectionStates = mirrorSides.filter(({ answers }) => answers).map(({ connection }) => connection);
    // Show `Connected` only if both hosts respond, because DRBD needs some seconds to notice that its peer is gone.
    const doBothHostsRespond = connectionStates.length === 2;
    const stateIfNoneDisconnected = doBothHostsRespond ? 'Connected' : null;
    return {
      kind: 'mirror',
      name,
      command: 'cat /proc/drbd',
      pending: false,
      state: connectionStates.find((state) => state !== 'Connected') ?? stateIfNoneDisconnected,
      on: mirrorSides.map(({ node, answers, role, disk }) => ({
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

/** Warns of DRBD mirrors whose writes are not replicated, because they have lost their peer or a disk. */
export function buildMirrorWarnings(agents: readonly AgentFacts[]): readonly Warning[] {
  const sides = listSides(agents);
  // DRBD 8.4 detaches a disk after an I/O error, and stays connected.
  const diskWarnings = sides
    .filter(
      ({ answers, connection, disk }) =>
        answers && connection === 'Connected' && (disk === 'Diskless' || disk === 'Failed'),
    )
    .map(({ name, node, disk }): Warning => ({
      code: 'product/diagnosis',
      message: `DRBD on ${node} reports: the disk of the mirror ${name} is ${disk}.`,
      fix: `Only the other host stores its writes. Once the disk works, on ${node}: \`drbdadm attach ${name}\``,
      node,
      subjects: [name],
    }));
  const connectionWarnings = sides
    .filter(({ answers, connection, disk }) => {
      const hasCompleteData = disk !== 'Inconsistent';
      const isWaitingForPeer = connection === 'WFConnection';
      const hasStoppedTrying = connection === 'StandAlone';
      return answers && hasCompleteData && (isWaitingForPeer || hasStoppedTrying);
    })
    .map(({ name, node, connection }): Warning => ({
      code: 'mirror/alone',
      message: `The mirror ${name} on ${node} is not connected to its other host (${connection}), so writes are not copied.`,
      fix:
        connection === 'StandAlone' ? `On ${node}: \`drbdadm connect ${name}\`` : 'Start or reconnect the other host.',
      node,
      subjects: [name, ...sides.filter((side) => side.name === name && side.node !== node).map((side) => side.node)],
    }));
  return [...connectionWarnings, ...diskWarnings];
}
