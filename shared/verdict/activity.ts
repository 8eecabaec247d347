import { isCutFrom, type DatabaseView, type Replica } from '../model/database.ts';
import type { QuorumState, Tally } from '../model/quorum.ts';

/** Whether a backup is in sync with its source. */
export interface Following {
  /**
   * `follows`: its source responds, is active, and is connected. `behind`: the same, but rows are missing.
   * `outOfSync`: not in sync, even if the backup claims to be. `unknown`: not all of this is known.
   */
  readonly state: 'follows' | 'behind' | 'outOfSync' | 'unknown';
  /** The reason, e.g. `node-1 does not respond`. Empty for `follows`. */
  readonly why: string;
}

/**
 * Whether a backup is in sync. Checks the source and the connection to it, because ovsdb-server's sync-status
 * still says `replicating` long after the source has died. Null for a copy that is not a backup or does not
 * respond.
 */
export function followingOf(replica: Replica, { replicas }: Pick<DatabaseView, 'replicas'>): Following | null {
  if (replica.kind !== 'standby' || !replica.answers) return null;
  const { sync } = replica;
  if (sync === undefined) return { state: 'unknown', why: '' };
  const outOfSync = (why: string): Following => ({ state: 'outOfSync', why });
  const active = replicas.filter((one) => one.answers && one.leads === true && one.cut !== true);
  const source = replicas.find(({ node }) => node === sync.node);
  if (sync.node === replica.node) return outOfSync('it copies from itself');
  if (replica.cut === true) return outOfSync('it is disconnected');
  if (sync.unset === true) return outOfSync('it has no source');
  const sender = source ?? (active.length === 1 ? active[0] : undefined);
  if (sender !== undefined && isCutFrom(replica, sender.node)) return outOfSync(`its link to ${sender.node} is cut`);
  // The source is a virtual IP address, which the active server has. The connection proves nothing: a
  // connection to a dead server is listed for minutes.
  if (source === undefined && active.length !== 1) {
    if (replicas.some(({ asking }) => asking === true)) return { state: 'unknown', why: 'waiting for other servers' };
    const hung = active.length === 0 ? replicas.find(mayBeActive) : undefined;
    if (hung !== undefined) return outOfSync(`${hung.node} does not respond`);
    return outOfSync(
      active.length === 0 ? 'no server is active' : `${active.map(({ node }) => node).join(' and ')} are active`,
    );
  }
  if (source !== undefined) {
    if (source.asking === true) return { state: 'unknown', why: `waiting for ${source.node}` };
    if (source.kind === 'stopped') return outOfSync(`the server on ${source.node} is stopped`);
    if (source.refusesStatus === true && source.cut !== true)
      return sync.connected === false
        ? outOfSync(`no connection to ${source.node}`)
        : { state: 'unknown', why: `${source.node} refuses to report its state` };
    if (!source.answers || source.leads === null) return outOfSync(`${source.node} does not respond`);
    if (!source.leads && sync.cascades !== true) return outOfSync(`${source.node} is not active`);
    if (!source.leads) {
      // Standbys can follow each other in a circle. So that this ends, the source sees this one as silent.
      const above = followingOf(source, {
        replicas: replicas.map((one) => (one === replica ? { ...one, answers: false } : one)),
      });
      if (above?.state === 'unknown') return above;
      if (above?.state === 'outOfSync') return outOfSync(`its source ${source.node} does not replicate`);
    }
    if (source.cut === true) return outOfSync(`${source.node} is disconnected`);
  }
  if (sync.connected === null) return { state: 'unknown', why: 'its connection is unknown' };
  if (!sync.connected) return outOfSync(`no connection to ${source?.node ?? sync.from}`);
  return sync.behind === null || sync.behind === 0
    ? { state: 'follows', why: '' }
    : { state: 'behind', why: `${sync.behind} ${sync.behind === 1 ? 'row' : 'rows'} behind` };
}

/** Whether a server was active when it last responded and its node still runs. It may still accept writes. */
export function mayBeActive({ kind, answers, leads }: Replica): boolean {
  return kind === 'unknown' && !answers && leads === true;
}

/** Backups that copy from the active server, including those that are behind or impaired. */
export function inSync(database: DatabaseView): readonly Replica[] {
  return database.replicas.filter((replica) =>
    ['follows', 'behind'].includes(followingOf(replica, database)?.state ?? ''),
  );
}

/**
 * Nodes whose backups can take over: they copy from the active server, nothing is wrong with them, and they are not
 * passed over.
 */
export function followers(database: DatabaseView): readonly string[] {
  return inSync(database)
    .filter((replica) => replica.passedOver === undefined && whyUnfit(replica, database) === null)
    .map(({ node }) => node);
}

/**
 * The copies that a manager or an operator could promote, current or not. That includes one whose node runs but says
 * nothing, since it may respond to them.
 */
export function promotable({ replicas }: Pick<DatabaseView, 'replicas'>): readonly Replica[] {
  const isAlone = (own: Replica) =>
    own.cut === true ||
    (own.cutFrom !== undefined &&
      replicas.every((other) => other === own || !other.answers || isCutFrom(own, other.node)));
  // A manager does not consider a copy that it has blocked itself, or cannot reach. It does not notice one that is
  // behind or cannot write.
  const isRuledOut = ({ impaired, passedOver }: Replica) =>
    passedOver !== undefined || (impaired !== undefined && !['behind', 'cannot-write'].includes(impaired.cause));
  return replicas.filter(
    (one) =>
      ['standby', 'joining', 'candidate', 'unknown'].includes(one.kind) &&
      one.leads !== true &&
      !isRuledOut(one) &&
      !(isAlone(one) && replicas.length > 2),
  );
}

/** Whether a backup responds, but does not get or apply the writes. */
export function hasStaleBackup(database: DatabaseView): boolean {
  return database.replicas.some((replica) => {
    const following = followingOf(replica, database);
    return following !== null && (following.state === 'outOfSync' || replica.impaired?.cause === 'behind');
  });
}

/** What is wrong with a copy as a successor, in a sentence without a full stop. Null if nothing is known against it. */
export function whyUnfit(replica: Replica, database: DatabaseView): string | null {
  if (replica.impaired !== undefined) return replica.impaired.message;
  const following = followingOf(replica, database);
  if (following?.state === 'outOfSync') return `${replica.node} is not in sync: ${following.why}`;
  return following === null ? null : (replica.refusesClients ?? null);
}

/**
 * The equivalent of a quorum for databases without votes: exactly one copy is active. A disconnected copy that
 * claims to be active counts, too. It still accepts writes from its own node, so two such copies are a split.
 */
export function activityOf(database: DatabaseView): Tally {
  const copies = database.replicas.filter(({ kind }) => kind !== 'none' && kind !== 'spare');
  const responding = copies.filter(({ answers, leads }) => answers && leads !== null);
  const claims = responding.filter(({ leads }) => leads === true);
  // A backup that cannot write stops replicating and calls itself active, but accepts no writes.
  const writable = claims.filter(({ impaired }) => impaired?.cause !== 'cannot-write');
  const active = writable.length > 0 ? writable : claims;
  const [one] = active;
  const asking = copies.some((replica) => replica.asking === true);
  const kinds = copies.map(({ kind }) => kind);
  // If no server responds but their nodes report them as stopped, none of them can be active.
  const isKnown = responding.length > 0 || (kinds.includes('stopped') && !kinds.includes('unknown'));
  const state = stateOf(responding, active, asking || !isKnown || copies.some(mayBeActive));
  const waiting = active.filter(({ commitsWait }) => commitsWait === true).map(({ node }) => node);
  return {
    ...(state === 'split' && waiting.length > 0 ? { waiting } : {}),
    state,
    votes: false,
    voters: 0,
    needed: 0,
    answering: responding.length,
    leader: state === 'quorum' ? (one?.node ?? null) : null,
    leaders: active.map(({ node }) => node),
    term: null,
    voting: responding.map(({ node }) => node),
    impaired: state === 'quorum' ? database.replicas.flatMap((replica) => whyUnfit(replica, database) ?? []) : [],
    members: copies.map(({ node }) => node),
    asking,
    disagreeing: state === 'split' ? active.map(({ node }) => node) : [],
    disagreement: null,
  };
}

/** @param open whether a server that does not respond can be active */
function stateOf(responding: readonly Replica[], active: readonly Replica[], open: boolean): QuorumState {
  if (active.length > 1) return 'split';
  if (active.length === 0) return open ? 'unknown' : 'no-leader';
  const others = responding.some((replica) => !active.includes(replica) && replica.cut !== true);
  // A disconnected server accepts no writes from other nodes. On a single node there are no others.
  return active[0]?.cut === true && others ? 'no-leader' : 'quorum';
}
