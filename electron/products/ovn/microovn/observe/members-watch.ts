import { MemberStatus, type RespondingNode } from './member-status.ts';
import { readMembers, type Member } from './members.ts';
import type { TablesWatch } from '../../observe/network/tables-watch.ts';

export interface MembersOptions {
  /** The followed tables of the cluster database. */
  readonly table: TablesWatch;
  /** Path of the daemon's control socket in a node. */
  readonly controlSocket: string;
  /** The best of these nodes to ask; null if none responds. */
  readonly nodeToAsk: (names: ReadonlySet<string>) => RespondingNode | null;
  readonly onChange: () => void;
}

/** The members that our MicroOVN lists: from the table in its cluster database, with the status that a daemon gets by asking them all. */
export class MembersWatch {
  readonly #status: MemberStatus;

  constructor(private readonly options: MembersOptions) {
    this.#status = new MemberStatus(options.controlSocket, () => this.#nodeToAsk(), options.onChange);
  }

  get all(): readonly Member[] {
    const { table } = this.options;
    return readMembers(table.tables, table.observed(), (member) => this.#status.of(member));
  }

  get settled(): boolean {
    return this.#status.settled;
  }

  /** As the product prints it; null for a node that is not a member. */
  roleOf(node: string): string | null {
    return this.all.find(({ member }) => member.name === node)?.member.role ?? null;
  }

  /** Reads the statuses again if they may have changed. @param answers texts that change when a node starts or stops responding */
  refresh(answers: readonly string[]): void {
    const members = this.all.map(({ member }) => `${member.name} ${member.role}`);
    const node = this.#nodeToAsk();
    this.#status.members(node === null ? '' : [node.name, ...members, ...answers].join('\n'));
  }

  close(): void {
    this.#status.close();
  }

  #nodeToAsk(): RespondingNode | null {
    return this.options.nodeToAsk(new Set(this.all.map(({ member }) => member.name)));
  }
}
