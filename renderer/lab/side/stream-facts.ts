import { formatList } from '../../../shared/text/sentences.ts';
import { formatReplicationLag } from '../../../shared/verdict/role-phrases.ts';
import { capitaliseFirstLetter } from '../../lib/format.ts';
import type { ReplicationStream } from '../canvas/replication/links.ts';
import { labWords } from '../words.ts';
import type { Fact } from './facts.svelte';

const words = labWords.replication;

/**
 * Lists what is known about one database's replication stream, for the side panel. The stream runs from a source to a
 * standby (`replica`), which reports its status as `sync`. Facts without a value are left out, such as the lag while
 * the stream is down.
 * @param isPastView whether the view comes from the flight recorder, which stores no lag
 */
export function listStreamFacts(stream: ReplicationStream, isPastView: boolean): readonly Fact[] {
  const { database, replica, sync, state, reason } = stream;
  const optionalFact = (name: string, value: string | undefined): readonly Fact[] =>
    value === undefined || value === '' ? [] : [{ name, value, plain: true }];
  const isUp = state === 'up';
  const source = database.replicas.find(({ node }) => node === sync.node);
  // The term at each responding end, e.g. `3 on node-1`.
  const termTexts = [source, replica].flatMap((end) =>
    end?.answers === true && end.term !== null ? `${String(end.term)} on ${end.node}` : [],
  );
  const downstreamStandbys = database.replicas.filter(
    (other) => other !== replica && other.answers && other.sync?.node === replica.node,
  );
  const formatMode = (mode: string) => (isUp ? describeMode(stream, mode) : words.lastKnownMode(mode));
  // A cascading standby passes each change on at once, to the standbys that replicate from it.
  const isCascading = isUp && sync.cascades === true && downstreamStandbys.length > 0;
  const lag = formatReplicationLag(sync) ?? (isPastView ? words.notRecorded : labWords.sync.notMeasured);
  // While no primary responds, the standbys are compared with each other instead.
  const bytesBehindBest = replica.answers ? sync.lacks : undefined;
  // Such a standby still receives changes, but does not apply them.
  const isReplayPaused = replica.answers && sync.paused === true;
  return [
    ...optionalFact(words.state, reason === '' ? words.states[state] : `${words.states[state]}: ${reason}`),
    ...optionalFact(words.mode, sync.mode === undefined ? undefined : formatMode(sync.mode)),
    ...optionalFact(labWords.sync.behind, isUp ? lag : undefined),
    ...optionalFact(
      words.amongReplicas,
      bytesBehindBest === undefined ? undefined : words.bytesBehindBestStandby(bytesBehindBest),
    ),
    ...optionalFact(words.replay, isReplayPaused ? words.replayPaused : undefined),
    ...optionalFact(labWords.replica.status, replica.answers ? replica.impaired?.message : undefined),
    // The label is the product's own word for a term, e.g. "Timeline".
    ...optionalFact(capitaliseFirstLetter(database.traits.words.term), [...new Set(termTexts)].join(', ')),
    ...optionalFact(
      words.cascade,
      isCascading ? words.cascadesTo(formatList(downstreamStandbys.map(({ node }) => node))) : undefined,
    ),
    { name: labWords.sync.from, value: sync.from },
    ...(sync.exclude.length === 0 ? [] : [{ name: labWords.sync.excludedTables, value: sync.exclude.join(', ') }]),
  ];
}

/**
 * Describes a replication mode, and whether commits wait for the standby:
 * - They never wait for an asynchronous standby.
 * - They always wait for a synchronous one that is the only one of its source, or without which they could not complete
 *   (`commitsNeed`).
 * - Any other synchronous standby is one of a group that confirms commits.
 */
function describeMode({ database, replica: { node }, sync }: ReplicationStream, mode: string): string {
  if (sync.synchronous !== true) return `${mode}: ${words.commits.neverWait(node)}`;
  const isOnlySynchronous = !database.replicas.some(
    (other) => other.node !== node && other.sync?.node === sync.node && other.sync.synchronous === true,
  );
  const commitsAlwaysWait = isOnlySynchronous || database.commitsNeed?.includes(node) === true;
  return `${mode}: ${(commitsAlwaysWait ? words.commits.alwaysWait : words.commits.waitForGroup)(node)}`;
}
