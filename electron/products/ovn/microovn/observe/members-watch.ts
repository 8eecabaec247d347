import type { Observed } from '../../../../../shared/model/observed.ts';
import { compareNames } from '../../../../../shared/text/name-order.ts';
import { readSetColumn, readStringColumn, type OvsdbTables } from '../../../../../shared/ovsdb/rows.ts';
import type { NodeSources } from '../../../../core/observers/node-sources.ts';
import type { ObservedLab, ObserverPart } from '../../../../core/observers/observed-lab.ts';
import type { TablesWatch } from '../../observe/network/tables-watch.ts';
import type { ProductMember, ProductMembership, OvnServers } from '../../observe/sources.ts';
import type { TableRequests } from '../../observe/ovsdb/monitors.ts';
import { MemberStatusPoller, type RespondingNode } from './member-status.ts';
import { UnjoinedSource } from './unjoined-source.ts';

/**
 * The monitored tables of the cluster database. Quorate's reimplementation of MicroOVN defines them in
 * resources/images/microovn/microovn.ovsschema.
 */
const memberTables: TableRequests = {
  Member: { columns: ['name', 'address', 'role', 'services', 'planned'], setColumns: ['services', 'planned'] },
};

/**
 * Observes the members of a MicroOVN cluster. It combines the table `Member` of the cluster database with each member's
 * status, which it reads from one daemon.
 */
export class MembersWatch implements ProductMembership, ObserverPart {
  readonly #memberTable: TablesWatch;
  readonly #statusPoller: MemberStatusPoller;
  /** The sources that poll the daemons of nodes that are not in a cluster yet. */
  readonly #unjoinedSources: NodeSources<UnjoinedSource>;

  /** @param socketPath the path of the daemon's control socket in a node */
  constructor(
    private readonly lab: ObservedLab,
    private readonly ovn: OvnServers,
    socketPath: string,
  ) {
    this.#memberTable = ovn.watchTables('cluster', memberTables);
    this.#statusPoller = new MemberStatusPoller(
      socketPath,
      (failedNode) => this.#chooseNodeToQuery(failedNode),
      lab.reportChange,
      lab.pace,
    );
    this.#unjoinedSources = lab.openSources(
      (options) =>
        new UnjoinedSource({
          ...options,
          controlSocketPath: socketPath,
          isAnyServerResponding: () => ovn.isResponding(options.node),
        }),
    );
  }

  get members(): readonly ProductMember[] {
    return readMicroovnMembers(this.#memberTable.tables, this.#memberTable.observed(), (member) =>
      this.#statusPoller.getStatus(member),
    );
  }

  /** Returns the observation of a node whose daemon reports that it is in no cluster, or null for any other node. */
  getUnjoinedObservation(node: string): Observed | null {
    const source = this.#unjoinedSources.get(node);
    if (source?.answers !== true || this.ovn.isResponding(node)) return null;
    return { source: 'microovnd', observedAt: source.lastAnswerAt, answers: true };
  }

  /** Without a quorum, the daemon only fails after a long wait. */
  get settled(): boolean {
    if (this.#statusPoller.settled) return true;
    const voters = this.members.filter(({ member }) => member.role === 'voter');
    const runningVoters = voters.filter(({ member }) => this.lab.nodes.runningNames.includes(member.name));
    return voters.length > 0 && 2 * runningVoters.length <= voters.length;
  }

  /** Reads the statuses again if members have changed, or a node has started or stopped responding. */
  reactToChange(): void {
    const members = this.members.map(({ member }) => `${member.name} ${member.role}`);
    const responsiveness = this.lab.nodes.names.map((node) => `${node} ${this.#isResponding(node)}`);
    const node = this.#chooseNodeToQuery();
    // The poller reads the statuses whenever this text changes. An empty text means that no daemon can be queried.
    const fingerprint = node === null ? '' : [node.name, ...members, ...responsiveness].join('\n');
    this.#statusPoller.updateMembers(fingerprint);
  }

  close(): void {
    this.#statusPoller.close();
  }

  #isResponding(node: string): boolean {
    return this.#unjoinedSources.get(node)?.answers === true || this.ovn.isResponding(node);
  }

  /** Returns the first responding member after `failedNode`, preferably one that is not cut. Null if there is none. */
  #chooseNodeToQuery(failedNode: string | null = null): RespondingNode | null {
    const { nodes, getSockets } = this.lab;
    const memberNames = new Set(this.members.map(({ member }) => member.name));
    const candidates = nodes.preferConnected(
      nodes.all.filter(({ node }) => memberNames.has(node) && this.#isResponding(node)),
    );
    const preferredNode = candidates[(candidates.findIndex(({ node }) => node === failedNode) + 1) % candidates.length];
    return preferredNode === undefined ? null : { name: preferredNode.node, sockets: getSockets(preferredNode.id) };
  }
}

/**
 * Converts the table `Member` to members sorted by name, with role and status as MicroOVN prints them.
 * @param getStatus returns a member's status, e.g. `ONLINE`, or null if it is unknown
 */
export function readMicroovnMembers(
  tables: OvsdbTables,
  observed: Observed,
  getStatus: (member: string) => string | null,
): readonly ProductMember[] {
  return [...tables.getTable('Member').values()]
    .map((row) => ({
      member: {
        ...observed,
        name: readStringColumn(row['name']),
        address: readStringColumn(row['address']),
        role: readStringColumn(row['role']),
        status: getStatus(readStringColumn(row['name'])),
        // A member has planned services until its join is complete.
        ...(readSetColumn(row['planned']).length > 0 ? { joining: true as const } : {}),
      },
      services: readSetColumn(row['services']).map(String).toSorted(),
    }))
    .toSorted((a, b) => compareNames(a.member.name, b.member.name));
}
