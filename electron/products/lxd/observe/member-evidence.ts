import { detachedAddresses, hostOf } from '../../../engines/nodes/addresses.ts';
import type { NodeSources } from '../../../core/observers/node-sources.ts';
import type { ObservedLab, Part } from '../../../core/observers/observed-lab.ts';
import type { DaemonSource } from './daemon-source.ts';
import type { GlobalRows } from './entities.ts';
import type { Evidence, MemberEvidence } from './evidence.ts';
import { MemberFiles } from './member-files.ts';
import { textOf } from './sql-results.ts';
import type { LxdSources } from './sources.ts';

/** Puts together what the files of the nodes, their daemons and the global database say about the members. */
export class EvidenceSource implements Part {
  readonly #files: NodeSources<MemberFiles>;
  /** The members at the last change, by node. A node gets its `cluster.crt` when it joins. */
  #members: readonly string[] = [];

  constructor(
    private readonly lab: ObservedLab,
    sources: LxdSources,
    private readonly daemons: NodeSources<DaemonSource>,
  ) {
    this.#files = lab.sources(
      (options) =>
        new MemberFiles({ ...options, sources, address: () => daemons.of(options.node)?.self?.address ?? null }),
    );
  }

  get settled(): boolean {
    return this.lab.nodes.running.every((node) => this.#files.of(node)?.isReading !== true);
  }

  react(): void {
    const members = this.lab.nodes.running.filter(
      (node) => this.daemons.of(node)?.serves === true && this.#isMember(node),
    );
    for (const node of members) if (!this.#members.includes(node)) this.#files.of(node)?.look();
    this.#members = members;
  }

  /** The logs are only read while this is true. */
  setTroubled(isTroubled: boolean): void {
    for (const node of this.lab.nodes.running) this.#files.of(node)?.setTroubled(isTroubled && this.#isMember(node));
  }

  /** @param rows null while unknown @param nodeAt the node of the lab that has this address */
  current(rows: GlobalRows | null, nodeAt: (address: string) => string | null): Evidence {
    const joined = rows?.nodes.filter((row) => row['state'] !== 1).map((row) => textOf(row, 'address'));
    return {
      members: this.lab.nodes.running
        .flatMap((node) => this.#member(node) ?? [])
        .filter(({ address }) => joined?.includes(address) !== false),
      trustStore: rows?.certificates.map((row) => textOf(row, 'fingerprint')) ?? null,
      reports: (rows?.warnings ?? []).flatMap((row) => {
        const node = nodeAt(textOf(row, 'reporter'));
        const text = textOf(row, 'message');
        const isClock = text.startsWith('leaderTime:');
        const about = isClock ? null : nodeAt(textOf(row, 'subject'));
        return node === null || (about === null && !isClock) ? [] : [{ node, about, text }];
      }),
      now: this.lab.now(),
    };
  }

  #isMember(node: string): boolean {
    return this.#addressOf(node) !== null;
  }

  /**
   * A member whose address setting was edited does not find itself in its list of servers, but the address of its node
   * is there.
   */
  #addressOf(node: string): string | null {
    const daemon = this.daemons.of(node);
    const own = this.lab.nodes.addressesOf(node);
    return (daemon?.self ?? daemon?.raft?.find(({ address }) => own.includes(hostOf(address))))?.address ?? null;
  }

  #member(node: string): MemberEvidence | null {
    const daemon = this.daemons.of(node);
    const facts = this.#files.of(node)?.facts ?? null;
    const found = this.lab.nodes.named(node);
    const address = this.#addressOf(node);
    if (daemon === undefined || address === null || facts === null || found === undefined) return null;
    return {
      ...facts,
      ...(detachedAddresses(found).length > 0 ? { addressError: null } : {}),
      node,
      address,
      isOwnAddress: this.lab.nodes.addressesOf(node).includes(hostOf(address)),
      otherSetting: daemon.self === null ? daemon.address : null,
      serves: daemon.serves,
      trusts: daemon.trusts,
    };
  }
}
