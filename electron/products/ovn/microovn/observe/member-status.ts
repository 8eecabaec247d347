import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import { nodeTimers } from '../../../../lib/node-timers.ts';
import { askDaemon } from './control-socket.ts';

/**
 * Milliseconds. `answer`: time limit, which is long because the daemon asks every member first. `again`: until the next
 * question.
 */
const limits = { answer: 15_000, again: 5000 };

/** A member in the answer of `GET /core/1.0/cluster` of our MicroOVN daemon (resources/images/microovn/src/api.ts). */
interface ListedMember {
  readonly name: string;
  readonly status: string;
}

/** A node with a daemon that responds. */
export interface RespondingNode {
  readonly name: string;
  readonly sockets: NodeSockets;
}

/**
 * The status of every member as in `microovn cluster list`, e.g. `ONLINE`. It is not in a database: a daemon asks all
 * members for it. So it is read after each change of the members, and every 5 s.
 */
export class MemberStatus {
  #statuses: ReadonlyMap<string, string> = new Map();
  #readFor: string | null = null;
  #wanted = '';
  #asking = false;
  #stopTimer: () => void = () => {};
  #closed = false;

  /**
   * @param path of the daemon's control socket in a node
   * @param node returns a node with a daemon that responds, or null if there is none
   */
  constructor(
    private readonly path: string,
    private readonly node: () => RespondingNode | null,
    private readonly onChange: () => void,
  ) {}

  /** Null while unknown, and if the last question was not answered. */
  of(member: string): string | null {
    return this.#statuses.get(member) ?? null;
  }

  /** There was an answer, or there is nobody to ask. */
  get settled(): boolean {
    return !this.#asking || this.#statuses.size > 0;
  }

  /**
   * Reads all statuses if the members have changed.
   * @param members any text that changes with them; empty if nobody can be asked
   */
  members(members: string): void {
    this.#wanted = members;
    if (members !== this.#readFor && members !== '') void this.#ask();
  }

  close(): void {
    this.#closed = true;
    this.#stopTimer();
  }

  async #ask(): Promise<void> {
    if (this.#asking || this.#closed) return;
    this.#asking = true;
    this.#stopTimer();
    this.#readFor = this.#wanted;
    const node = this.node();
    const answer = node === null ? null : await askDaemon(node.sockets, this.path, '/core/1.0/cluster', limits.answer);
    this.#asking = false;
    if (this.#closed) return;
    const members = answer === null ? [] : readStatuses(answer);
    const statuses = new Map(members.map(({ name, status }) => [name, status]));
    const changed = JSON.stringify([...statuses]) !== JSON.stringify([...this.#statuses]);
    this.#statuses = statuses;
    if (changed) this.onChange();
    if (this.#wanted === this.#readFor) this.#stopTimer = nodeTimers.after(limits.again, () => void this.#ask());
    else void this.#ask();
  }
}

/** Members of an HTTP answer; empty if it is not 200 with a list of members. */
export function readStatuses(answer: string): readonly ListedMember[] {
  const [head = '', body = ''] = answer.split(/\r\n\r\n(.*)/s);
  if (!/^HTTP\/1\.[01] 200 /.test(head)) return [];
  try {
    const listed: unknown = JSON.parse(body);
    return Array.isArray(listed) ? listed.filter(isListedMember) : [];
  } catch {
    return [];
  }
}

function isListedMember(value: unknown): value is ListedMember {
  if (typeof value !== 'object' || value === null || !('name' in value) || !('status' in value)) return false;
  return typeof value.name === 'string' && typeof value.status === 'string';
}
