import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import { queryMicroovnDaemon } from './control-socket.ts';
import type { Pace } from '../../../../lib/pace.ts';

/** The timeout is long because the daemon queries every member before it responds. */
const requestTimeoutMs = 15_000;
const pollIntervalMs = 5000;

/**
 * A member in the response to `GET /core/1.0/cluster`. The daemon is Quorate's own implementation of MicroOVN's
 * (resources/images/microovn/src/api.ts).
 */
interface ListedMember {
  readonly name: string;
  readonly status: string;
}

/** A node whose MicroOVN daemon responds. */
export interface RespondingNode {
  readonly name: string;
  readonly sockets: NodeSockets;
}

/**
 * Polls the status of every member as `microovn cluster list` shows it, e.g. `ONLINE`. The status is in no database
 * that could be watched, so it is requested after each change of the members, and at an interval.
 */
export class MemberStatusPoller {
  #statuses: ReadonlyMap<string, string> = new Map();
  #polledFingerprint: string | null = null;
  #currentFingerprint = '';
  #isPolling = false;
  #failedNode: string | null = null;
  #stopTimer: () => void = () => {};
  #isClosed = false;

  /**
   * @param controlSocketPath the path of the daemon's control socket in a node
   * @param chooseNode returns a node whose daemon responds, if possible another than `failedNode`, or null
   */
  constructor(
    private readonly controlSocketPath: string,
    private readonly chooseNode: (failedNode: string | null) => RespondingNode | null,
    private readonly onChange: () => void,
    private readonly pace: Pace,
  ) {}

  /** Returns the status of a member, or null if it is unknown or the last request got no response. */
  getStatus(member: string): string | null {
    return this.#statuses.get(member) ?? null;
  }

  /** Whether the initial poll is over: statuses have been read, or no request is in flight. */
  get settled(): boolean {
    return !this.#isPolling || this.#statuses.size > 0;
  }

  /**
   * Reads all statuses again if the members have changed.
   * @param fingerprint any text that changes with the members; empty if no daemon can be queried
   */
  updateMembers(fingerprint: string): void {
    this.#currentFingerprint = fingerprint;
    const canQueryDaemon = fingerprint !== '';
    if (fingerprint !== this.#polledFingerprint && canQueryDaemon) void this.#poll();
  }

  close(): void {
    this.#isClosed = true;
    this.#stopTimer();
  }

  /**
   * Requests the statuses from one daemon. Then polls again: at once if the members have changed meanwhile, and
   * otherwise after the interval.
   */
  async #poll(): Promise<void> {
    if (this.#isPolling || this.#isClosed) return;
    this.#isPolling = true;
    this.#stopTimer();
    this.#polledFingerprint = this.#currentFingerprint;
    const node = this.chooseNode(this.#failedNode);
    const response =
      node === null
        ? null
        : await queryMicroovnDaemon(node.sockets, this.controlSocketPath, '/core/1.0/cluster', requestTimeoutMs);
    this.#isPolling = false;
    if (this.#isClosed) return;
    const members = response === null ? [] : parseMemberStatuses(response);
    if (members.length === 0) this.#failedNode = node?.name ?? null;
    const statuses = new Map(members.map(({ name, status }) => [name, status]));
    const haveStatusesChanged = JSON.stringify([...statuses]) !== JSON.stringify([...this.#statuses]);
    this.#statuses = statuses;
    if (haveStatusesChanged) this.onChange();
    if (this.#currentFingerprint === this.#polledFingerprint)
      this.#stopTimer = this.pace.after(pollIntervalMs, () => void this.#poll());
    else void this.#poll();
  }
}

/** Parses the members from an HTTP response. Returns none unless it has status 200 and a list of members. */
export function parseMemberStatuses(response: string): readonly ListedMember[] {
  // Split at the first empty line.
  const [head = '', body = ''] = response.split(/\r\n\r\n(.*)/s);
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
