import type { Millis } from '../../../shared/model/lab.ts';
import type { Remote, TestClient } from '../../recipes/test-client.ts';
import { Link } from './server-session.ts';

/** Time between two writes, in ms. */
export const canaryPace = 200;
/**
 * If a server has not responded for this long, in ms, other servers are tried first. Otherwise writes would
 * wait for the old active server.
 */
const slowAfter = canaryPace / 2;
/** A server that refused a write is tried last for this long, in ms. */
const refusalTime = 1000;
/**
 * How often to reconnect to a silent server, in ms, while another server accepts writes or the cluster has no
 * leader.
 */
const reconnectInterval = 1000;
/**
 * How many connections to one address can wait for a first response. One is opened with each write, so this is
 * a second's worth.
 */
const maxWaiting = 5;

interface ConnectionOptions {
  readonly client: TestClient;
  readonly now: () => Millis;
  /** Whether the canary has sent its first write. */
  readonly hasWritten: () => boolean;
  /** Called after each change of a connection. */
  readonly onChange: () => void;
  /** `leads`: a cluster has a new leader. `closed`: a connection ended. */
  readonly onServer: (what: 'leads' | 'closed', remote: Remote, at: Millis) => void;
  /** Called while an address has no working connection. */
  readonly onSilent: (remote: Remote) => void;
  /** Called when a server becomes a target for writes, with or without a cluster. */
  readonly onLeader: () => void;
}

/** Keeps the canary connected to every server, and chooses the servers to write to. */
export class CanaryConnections {
  /** The newest connections to each address. More than one only until one of them responds. */
  readonly #links = new Map<Remote, Link[]>();
  readonly #dialled = new Map<Remote, Millis>();
  /** The server without a cluster that accepted the last write. */
  #accepting: Remote | null = null;
  #led = new Set<Link>();
  #closed = false;

  constructor(private readonly options: ConnectionOptions) {}

  all(): readonly Link[] {
    return [...this.#links.values()].flat();
  }

  /** Connects to each address that has no working connection. Call it every {@link canaryPace} ms. */
  connect(): void {
    const { client, now } = this.options;
    const writable = this.#candidates().some((link) => !this.#hangs(link));
    for (const remote of client.remotes) {
      const links = (this.#links.get(remote) ?? []).filter(({ ended }) => !ended);
      this.#links.set(remote, links);
      // A forwarder waits for its leader on any connection. More of them would only add reads to its queue.
      if (links.some((link) => link.open && (link.role === 'forwarder' || link.role === 'copy'))) continue;
      // After an address has moved, it responds to new connections, but old ones hang.
      if (links.some((link) => link.open && !this.#hangs(link))) continue;
      this.options.onSilent(remote);
      // A later connection can succeed while an earlier one still waits for an address that has moved. Without
      // a leader, no server of a cluster responds. Its connection still works, and each new one costs its node
      // a process and a handshake.
      const leaderless = links.some((link) => link.open && link.isClustered);
      if ((writable || leaderless) && now() - (this.#dialled.get(remote) ?? 0) < reconnectInterval) continue;
      const waiting = links.filter(({ open }) => !open);
      // Before the first write there is no hurry, and on a busy machine several connections would delay each other.
      if (!this.options.hasWritten() && waiting.length > 0) continue;
      if (waiting.length >= maxWaiting) waiting[0]?.close();
      this.#dialled.set(remote, now());
      links.push(this.#dial(remote));
    }
  }

  /**
   * The connections to send a write to. If clients only know one address and it does not respond, the write
   * also goes to a connection that is still being opened, so that the next node with this address receives it
   * immediately.
   */
  targets(): readonly Link[] {
    const candidates = this.#candidates();
    if (candidates.some((link) => !this.#hangs(link))) return candidates;
    const made = this.options.client.remotes.flatMap((remote) => {
      const link = this.#links.get(remote)?.findLast(({ open, ended }) => !open && !ended);
      return remote.node !== null || link === undefined ? [] : [link];
    });
    return [...made, ...candidates];
  }

  /** Remembers that a server has accepted a write. */
  accepted({ remote, isClustered }: Link): void {
    this.#accepting = isClustered ? null : remote;
  }

  close(): void {
    this.#closed = true;
    for (const link of this.all()) link.close();
  }

  #dial(remote: Remote): Link {
    const { now, client } = this.options;
    let wasOpen = false;
    const link: Link = new Link(client, remote, now, () => {
      if (link.open && !wasOpen) {
        wasOpen = true;
        for (const other of this.#links.get(remote) ?? []) if (other !== link && this.#isDead(other)) other.close();
      }
      if (link.ended && wasOpen && !this.#closed) this.options.onServer('closed', remote, link.endedAt ?? now());
      this.#updateRole(link);
      this.options.onChange();
    });
    return link;
  }

  /** Reports each new leader once. */
  #updateRole(link: Link): void {
    const leads = link.writableSince !== null;
    if (!leads) {
      this.#led.delete(link);
      return;
    }
    if (this.#led.has(link)) return;
    this.#led.add(link);
    if (link.role === 'leader') this.options.onServer('leads', link.remote, link.writableSince ?? 0);
    this.options.onLeader();
  }

  /**
   * Whether a newer connection can replace this one. A node that is only slow, or waits for a leader, can still
   * respond, and closing its connection would fail the writes on it. An address that has moved cannot.
   */
  #isDead(link: Link): boolean {
    return !link.open || (link.isClustered || link.remote.node !== null ? link.silent : this.#hangs(link));
  }

  /** Whether a request has had no response for longer than `after` ms. */
  #hangs({ waitsSince, silent }: Link, after: Millis = canaryPace): boolean {
    return silent || (waitsSince !== null && this.options.now() - waitsSince >= after);
  }

  /**
   * The servers to write to, best first: the newest leader, then those that refused recently, then those that
   * do not respond. Among equals the one that accepted the last write comes first: otherwise a promoted
   * server that is slow for a moment would lose its writes to the old one, which is frozen.
   */
  #candidates(): readonly Link[] {
    const now = this.options.now();
    const rank = (link: Link) =>
      (link.refusedAt !== null && now - link.refusedAt < refusalTime ? 1 : 0) + (this.#hangs(link, slowAfter) ? 2 : 0);
    const accepts = (link: Link) => Number(link.remote === this.#accepting);
    return this.all()
      .filter(({ writableSince }) => writableSince !== null)
      .toSorted(
        (a, b) => rank(a) - rank(b) || accepts(b) - accepts(a) || (b.writableSince ?? 0) - (a.writableSince ?? 0),
      );
  }
}
