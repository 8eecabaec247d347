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
 * The monitored tables of the cluster database of Quorate's re-creation of MicroOVN
 * (resources/images/microovn/microovn.ovsschema).
 */
const memberTables: TableRequests = {
  Member: { columns: ['name', 'address', 'role', 'services', 'planned'], sets: ['services', 'planned'] },
};

/**
 * Observes the members of a MicroOVN cluster. It combines the table `Member` of the cluster database with the status
 * that a daemon gets by querying all members.
 */
export class MembersWatch implements ProductMembership, ObserverPart {
  readonly #table: TablesWatch;
  readonly #status: MemberStatusPoller;
  /** The sources that poll the daemons of nodes that are not in a cluster yet. */
  readonly #unjoined: NodeSources<UnjoinedSource>;

  /** @param path the path of the daemon's control socket in a node */
  constructor(
    private readonly lab: ObservedLab,
    private readonly ovn: OvnServers,
    path: string,
  ) {
    this.#table = ovn.contents('cluster', memberTables);
    this.#status = new MemberStatusPoller(path, () => this.#chooseNodeToQuery(), lab.reportChange);
    this.#unjoined = lab.openSources(
      (options) => new UnjoinedSource({ ...options, path, hasServers: () => ovn.isResponding(options.node) }),
    );
  }

  get all(): readonly ProductMember[] {
    return readMicroovnMembers(this.#table.tables, this.#table.observed(), (member) => this.#status.getStatus(member));
  }

  /** Returns the observation of a node whose daemon reports that it is in no cluster, or null for any other node. */
  unjoined(node: string): Observed | null {
    const source = this.#unjoined.get(node);
    if (source?.answers !== true || this.ovn.isResponding(node)) return null;
    return { source: 'microovnd', observedAt: source.lastAnswerAt, answers: true };
  }

  get settled(): boolean {
    return this.#status.settled;
  }

  /** Reads the statuses again if members have changed, or a node has started or stopped responding. */
  react(): void {
    const members = this.all.map(({ member }) => `${member.name} ${member.role}`);
    const responsiveness = this.lab.nodes.names.map((node) => `${node} ${this.#responds(node)}`);
    const node = this.#chooseNodeToQuery();
    this.#status.updateMembers(node === null ? '' : [node.name, ...members, ...responsiveness].join('\n'));
  }

  close(): void {
    this.#status.close();
  }

  #responds(node: string): boolean {
    return this.#unjoined.get(node)?.answers === true || this.ovn.isResponding(node);
  }

  /** Returns a member that responds, preferably one that is not cut, or null if there is none. */
  #chooseNodeToQuery(): RespondingNode | null {
    const { nodes, sockets } = this.lab;
    const names = new Set(this.all.map(({ member }) => member.name));
    const [best] = nodes.preferConnected(nodes.all.filter(({ node }) => names.has(node) && this.#responds(node)));
    return best === undefined ? null : { name: best.node, sockets: sockets(best.id) };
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
  return [...tables.table('Member').values()]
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
