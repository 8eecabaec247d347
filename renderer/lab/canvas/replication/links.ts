import { hasVotes, type DatabaseView, type Replica, type Sync } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { followingOf } from '../../../../shared/verdict/activity.ts';
import { behindWords } from '../../../../shared/verdict/copy-words.ts';
import { labWords } from '../../words.ts';
import { movingAddresses } from '../addresses.ts';

const words = labWords.replication;

/** `ignored`: both ends respond and are connected, but the source passes nothing on. */
export type StreamState = 'up' | 'unknown' | 'ignored' | 'down';

/** What one copy of one database gets from its source. */
export interface Stream {
  readonly database: DatabaseView;
  readonly replica: Replica;
  readonly sync: Sync;
  readonly state: StreamState;
  /** Why it is not up. May be empty. */
  readonly why: string;
}

/** The ends of an arrow. `from` is null if no other node is the source. */
export interface Ends {
  readonly from: string | null;
  readonly to: string;
}

/** One arrow: all databases that a node copies from the same source. Its state and words are those of the worst one. */
export interface ReplicationLink extends Ends {
  readonly key: string;
  readonly streams: readonly Stream[];
  readonly state: StreamState;
  /** Commits wait for it now. */
  readonly synchronous: boolean;
  /** It is up, but its copy is paused or impaired. */
  readonly isOdd: boolean;
  /** The two lines of its label, e.g. `async` and `48 kB behind`. The second may be empty. */
  readonly head: string;
  readonly detail: string;
  /** Accessible name. */
  readonly label: string;
}

/** Who follows whom, in all databases without votes. A copy that does not respond keeps its last known source. */
export function linksOf(view: LabView): readonly ReplicationLink[] {
  const databases = view.databases.filter((database) => !hasVotes(database));
  const byKey = new Map<string, Ends & { readonly streams: Stream[] }>();
  for (const database of databases) {
    for (const replica of database.replicas) {
      const { sync, node: to } = replica;
      if (sync === undefined || replica.kind === 'none' || !view.nodes.some(({ name }) => name === to)) continue;
      const source = sourceOf(sync, database, view);
      const from = source === to || !view.nodes.some(({ name }) => name === source) ? null : source;
      const key = words.ends(from, to);
      const streams = byKey.get(key)?.streams ?? [];
      byKey.set(key, { from, to, streams: [...streams, { database, replica, sync, ...stateOf(replica, database) }] });
    }
  }
  return [...byKey].flatMap(([key, { from, to, streams }]) => {
    const [worst] = streams.toSorted((a, b) => gravity(b) - gravity(a));
    if (worst === undefined) return [];
    const { state } = worst;
    const [head, own] = labelOf(worst);
    // Name the database if the label is not true for all of them.
    const isOfAll =
      streams.length === databases.length && streams.every((one) => labelOf(one).join() === [head, own].join());
    const detail = isOfAll ? own : [worst.database.short, own].filter((part) => part !== '').join(': ');
    const how = [head, detail, worst.why].filter((part) => part !== '').join(', ');
    const synchronous = state === 'up' && worst.sync.synchronous === true;
    const isOdd = state === 'up' && isHeldUp(worst);
    return [{ key, from, to, streams, state, synchronous, isOdd, head, detail, label: words.spoken(from, to, how) }];
  });
}

/** The address of a source may move between nodes, or be that of a load balancer, which leads to the active copy. */
function sourceOf({ node, from, connected }: Sync, { replicas }: DatabaseView, view: LabView): string | null {
  if (replicas.some((one) => one.node === node)) return node;
  const hosts = from.split(':');
  const moving = movingAddresses(view).find(({ address }) => hosts.includes(address));
  const isBalanced = view.nodes.some(
    ({ entry, addresses }) => entry === true && addresses.some(({ address }) => hosts.includes(address)),
  );
  const active = replicas.filter(({ answers, leads, cut }) => answers && leads === true && cut !== true);
  // While the cluster manager does not say where the address is, a backup that is connected to it copies the active
  // server.
  const leadsToActive = moving === undefined ? isBalanced : !moving.isKnown && connected === true;
  const nodes = leadsToActive ? active.map((one) => one.node) : (moving?.nodes ?? []);
  return nodes.length === 1 ? (nodes[0] ?? null) : null;
}

function stateOf(replica: Replica, { replicas }: DatabaseView): Pick<Stream, 'state' | 'why'> {
  const { kind, node, sync } = replica;
  if (kind === 'gone' || kind === 'stopped') return { state: 'down', why: words.ended(node) };
  const source = replicas.find((one) => one.node === sync?.node && one !== replica);
  // A link in a cascade works whatever happens above its source.
  const passesOn = sync?.cascades === true && source?.kind === 'standby';
  const following = followingOf(replica, {
    replicas: replicas.map((one) => (passesOn && one === source ? { ...one, leads: true } : one)),
  });
  if (following === null) return { state: 'unknown', why: words.silent(node) };
  if (following.state === 'unknown') return { state: 'unknown', why: following.why };
  if (following.state !== 'outOfSync') return { state: 'up', why: '' };
  const isConnected =
    sync?.connected === true && source?.answers === true && source.cut !== true && replica.cut !== true;
  return { state: isConnected ? 'ignored' : 'down', why: following.why };
}

const isHeldUp = ({ sync, replica }: Stream): boolean => sync.paused === true || replica.impaired !== undefined;

function gravity(stream: Stream): number {
  const { state, sync } = stream;
  if (state !== 'up') return { unknown: 3, ignored: 4, down: 5 }[state];
  return isHeldUp(stream) ? 2 : (sync.lag?.bytes ?? sync.behind ?? 0) > 0 ? 1 : 0;
}

/** A mode and a lag are only current while the stream is up. */
function labelOf({ state, sync, replica }: Stream): readonly [head: string, detail: string] {
  if (state !== 'up') return [words.states[state], sync.mode === undefined ? '' : words.was(sync.mode)];
  const head = sync.mode ?? words.states.up;
  if (replica.impaired !== undefined) return [head, words.impaired[replica.impaired.cause]];
  if (sync.paused === true) return [head, labWords.sync.replayPaused];
  const { lag, behind } = sync;
  if ((lag === undefined ? behind : lag?.bytes) === 0) return [head, words.noLag];
  // The seconds are in the panel.
  const amount = behindWords(lag ? { ...sync, lag: { ...lag, seconds: null } } : sync);
  return [head, amount === null ? '' : words.behind(amount)];
}
