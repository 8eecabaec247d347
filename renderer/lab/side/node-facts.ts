import type { DatabaseView } from '../../../shared/model/database.ts';
import type { Replica } from '../../../shared/model/replica.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { MemberView } from '../../../shared/model/member-view.ts';
import type { NodeView } from '../../../shared/model/node.ts';
import { formatNodeVersions } from '../../../shared/text/node-versions.ts';
import type { NodeCardModel } from '../canvas/card.ts';
import { describeLogicalService } from '../canvas/logical/services.ts';
import { labWords } from '../words.ts';
import { listLeaderBeliefs } from './beliefs.ts';
import type { Fact } from './facts.svelte';
import { formatLayerContents, formatLayerName } from '../../../shared/text/layer-text.ts';

const words = labWords.node;

/** A node's replica of one database, as a row of the replica table in the node's side panel. */
export interface ReplicaRow {
  readonly database: DatabaseView;
  readonly replica: Replica;
  /** Whether the replica disagrees with the others about the leader. */
  readonly disagreesAboutLeader: boolean;
  /** The leader according to this replica. Null if it names none, or the database has no leaders. */
  readonly believedLeader: string | null;
}

/** Lists a node's replicas, one row for each database that it has a replica of. */
export function listReplicaRows(view: LabView, node: string): readonly ReplicaRow[] {
  return view.databases.flatMap((database): ReplicaRow[] => {
    const replica = database.replicas.find((one) => one.node === node);
    if (replica === undefined) return [];
    const belief = listLeaderBeliefs(database).find((one) => one.node === node);
    const believedLeader = database.traits.leaderless === true ? null : (belief?.text ?? null);
    return [{ database, replica, disagreesAboutLeader: belief?.disagrees === true, believedLeader }];
  });
}

/**
 * Returns what happened to a node as a participle such as `killed`. The side panel uses it to note that the node's
 * facts date from before that event. Returns null if the node is merely unresponsive.
 */
export function findIncidentParticiple(card: NodeCardModel | undefined): string | null {
  return card?.condition?.canFollowWas === true ? card.condition.label : null;
}

/** Lists the state of each service on a node, for the side panel. */
export function listServiceFacts(view: LabView, node: NodeView, rows: readonly ReplicaRow[]): readonly Fact[] {
  return node.services.map((name) => ({
    name,
    value: describeLogicalService(name, view, node.name) ?? describeServiceState(node, rows),
    plain: true,
  }));
}

function describeServiceState(node: NodeView, rows: readonly ReplicaRow[]): string {
  if (node.state === 'unreachable') return labWords.side.unknown;
  if (node.state !== 'running') return words.service.notRunning;
  // The product lists its services whether they run or not. Only a response proves that one does.
  const hasRespondingReplica = rows.some(({ replica }) => replica.answers && replica.kind !== 'none');
  return hasRespondingReplica ? words.service.running : words.service.enabled;
}

/** Lists everything that the product reports about a member, for the side panel. */
export function listMemberFacts({ status, message, role, address, facts = [] }: MemberView): readonly Fact[] {
  const { columns } = labWords.lab;
  // A `plain` value is prose, and any other value is shown as code.
  const factIfSet = (name: string, value: string | null | undefined, style = { plain: true }): readonly Fact[] =>
    value === null || value === undefined || value === '' ? [] : [{ name, value, ...style }];
  return [
    ...factIfSet(columns.status, status),
    ...factIfSet(columns.message, message),
    ...factIfSet(columns.role, role),
    ...factIfSet(columns.address, address, { plain: false }),
    ...facts.flatMap(({ label, value }) => factIfSet(label, value)),
  ];
}

/** Lists what the engine reports about a node's container. */
export function listContainerFacts(
  lab: string,
  node: NodeView,
): { readonly main: readonly Fact[]; readonly collapsed: readonly Fact[] } {
  const { facts: factWords } = words;
  const addresses = node.addresses.map((one) => (one.connected ? one.address : factWords.cutAddress(one.address)));
  const { memoryLimitMiB, layer } = node;
  const version = formatNodeVersions(node);
  const memoryLimit = node.state === 'unreachable' ? labWords.side.unknown : factWords.memoryLimit(memoryLimitMiB);
  return {
    main: [
      ...(version === '' ? [] : [{ name: factWords.version, value: version }]),
      ...(layer === undefined ? [] : [{ name: factWords.image, value: formatLayerName(layer), plain: true }]),
      { name: factWords.addresses, value: addresses.join(', ') || factWords.none },
      ...(node.usage === null
        ? [{ name: factWords.memory, value: memoryLimit }]
        : [
            { name: factWords.memory, value: factWords.memoryUsage(node.usage.memoryMiB, memoryLimitMiB) },
            { name: factWords.cpu, value: factWords.cpuUsage(node.usage.cpuPercent) },
          ]),
      ...(node.exitCode === null ? [] : [{ name: factWords.lastExit, value: String(node.exitCode) }]),
    ],
    collapsed: [
      ...(layer === undefined ? [] : [{ name: factWords.layer, value: formatLayerContents(layer) }]),
      { name: factWords.container, value: `${lab}-${node.name}` },
      { name: factWords.engineId, value: node.id.slice(0, 12) },
    ],
  };
}
