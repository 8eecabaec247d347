import { listDetachedAddresses, parseRaftHost } from '../../../engines/nodes/addresses.ts';
import type { NodeSources } from '../../../core/observers/node-sources.ts';
import type { ObservedLab, ObserverPart } from '../../../core/observers/observed-lab.ts';
import type { DaemonSource } from './daemon-source.ts';
import type { GlobalRows } from './entities.ts';
import type { ClusterEvidence, MemberEvidence } from './evidence.ts';
import { MemberFiles } from './member-files.ts';
import { getCellText } from './sql-results.ts';
import type { LxdSources } from './sources.ts';
import { formatServiceCommand } from '../../../core/recipes/service-commands.ts';

/**
 * Collects the evidence for diagnosing LXD members: their certificates, disks and logs, and the cluster's trust store
 * and warnings. It reads each node's files, and combines them with the daemons' reports and the global database.
 */
export class EvidenceSource implements ObserverPart {
  readonly #files: NodeSources<MemberFiles>;
  /** The members whose daemons served API requests at the last change. */
  #servingMembers: readonly string[] = [];

  constructor(
    private readonly lab: ObservedLab,
    private readonly sources: LxdSources,
    private readonly daemons: NodeSources<DaemonSource>,
  ) {
    this.#files = lab.openSources(
      (options) =>
        new MemberFiles({
          ...options,
          sources,
          getClusterAddress: () => daemons.get(options.node)?.ownRaftServer?.address ?? null,
        }),
    );
  }

  get settled(): boolean {
    return this.lab.nodes.runningNames.every((node) => this.#files.get(node)?.isAwaitingLog !== true);
  }

  /**
   * Called by the observer after each change. Rereads the files of the nodes that have just become serving members,
   * because a node gets its `cluster.crt` when it joins.
   */
  reactToChange(): void {
    const members = this.lab.nodes.runningNames.filter(
      (node) => this.daemons.get(node)?.isServing === true && this.#isMember(node),
    );
    for (const node of members) if (!this.#servingMembers.includes(node)) this.#files.get(node)?.refresh();
    this.#servingMembers = members;
  }

  /** Sets whether the lab has a problem. The logs are only read while it has one. */
  setLabHasProblem(isTroubled: boolean): void {
    for (const node of this.lab.nodes.runningNames)
      this.#files.get(node)?.setTroubled(isTroubled && this.#isMember(node));
  }

  /**
   * Returns the current evidence. Members whose join is still pending are left out.
   * @param rows the contents of the global database, or null while they are unknown
   */
  getCurrentEvidence(rows: GlobalRows | null, findNodeByAddress: (address: string) => string | null): ClusterEvidence {
    // While the rows are unknown, no member is left out.
    const pendingJoinState = 1;
    const joinedAddresses = rows?.nodes
      .filter((row) => row['state'] !== pendingJoinState)
      .map((row) => getCellText(row, 'address'));
    return {
      members: this.lab.nodes.runningNames
        .flatMap((node) => this.#buildMemberEvidence(node) ?? [])
        .filter(({ address }) => joinedAddresses === undefined || joinedAddresses.includes(address)),
      trustStore: rows?.certificates.map((row) => getCellText(row, 'fingerprint')) ?? null,
      // The product's own warnings, of two kinds: the reporter has seen clock skew, or its heartbeat to the subject has
      // failed. Warnings about nodes outside the lab are dropped.
      productWarnings: (rows?.warnings ?? []).flatMap((row) => {
        const node = findNodeByAddress(getCellText(row, 'reporter'));
        const text = getCellText(row, 'message');
        const isClockSkew = text.startsWith('leaderTime:');
        const failedNode = isClockSkew ? null : findNodeByAddress(getCellText(row, 'subject'));
        const isSubjectUnknown = failedNode === null && !isClockSkew;
        return node === null || isSubjectUnknown ? [] : [{ node, failedNode, text }];
      }),
      now: this.lab.now(),
    };
  }

  #isMember(node: string): boolean {
    return this.#findRaftAddress(node) !== null;
  }

  /**
   * Returns the Raft address of the member on this node, or null if the node is not a member. A daemon whose address
   * setting was edited does not find itself in its list of servers, so that list is also searched for the node's
   * addresses.
   */
  #findRaftAddress(node: string): string | null {
    const daemon = this.daemons.get(node);
    const nodeAddresses = this.lab.nodes.listAddresses(node);
    const ownServer =
      daemon?.ownRaftServer ??
      daemon?.raftServers?.find(({ address }) => nodeAddresses.includes(parseRaftHost(address)));
    return ownServer?.address ?? null;
  }

  /** Returns the evidence about one node, or null if it is not a member or its files have not been read. */
  #buildMemberEvidence(node: string): MemberEvidence | null {
    const daemon = this.daemons.get(node);
    const fileFacts = this.#files.get(node)?.facts ?? null;
    const container = this.lab.nodes.findByName(node);
    const address = this.#findRaftAddress(node);
    if (daemon === undefined || address === null || fileFacts === null || container === undefined) return null;
    const { serviceName } = this.sources;
    return {
      ...fileFacts,
      // A cut node is expected to lack its address.
      ...(listDetachedAddresses(container).length > 0 ? { addressError: null } : {}),
      node,
      address,
      isAddressPersistent: this.lab.nodes.listAddresses(node).includes(parseRaftHost(address)),
      // A daemon that does not find itself among the Raft servers has an edited address setting.
      mismatchedAddressSetting: daemon.ownRaftServer === null ? daemon.address : null,
      clientAddress: daemon.clientAddress,
      restartCommand: formatServiceCommand(this.lab.nodes.all, node, 'restart', {
        unit: serviceName,
        runitName: serviceName,
      }),
      isServing: daemon.isServing,
      trustedFingerprints: daemon.trustedFingerprints,
    };
  }
}
