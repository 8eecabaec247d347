import { formatList } from '../../../shared/text/sentences.ts';
import { formatReplicationLag } from '../../../shared/verdict/role-phrases.ts';
import { capitaliseFirstLetter } from '../../lib/format.ts';
import type { ReplicationStream } from '../canvas/replication/links.ts';
import { labWords } from '../words.ts';
import type { Fact } from './facts.svelte';

const words = labWords.replication;

/**
 * Lists what is known about one database's replication stream, for the side panel. The stream runs from a source to a
 * standby, which reports its status as `sync`. The lag is shown only while the stream is up.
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
  const isCascading = isUp && sync.cascades === true && downstreamStandbys.length > 0;
  const lag = formatReplicationLag(sync) ?? (isPastView ? words.notRecorded : labWords.sync.notMeasured);
  return [
    ...optionalFact(words.state, reason === '' ? words.states[state] : `${words.states[state]}: ${reason}`),
    ...optionalFact(words.mode, sync.mode === undefined ? undefined : formatMode(sync.mode)),
    ...optionalFact(labWords.sync.behind, isUp ? lag : undefined),
    ...optionalFact(
      words.amongReplicas,
      replica.answers && sync.lacks !== undefined ? words.bytesBehindBestStandby(sync.lacks) : undefined,
    ),
    ...optionalFact(words.replay, replica.answers && sync.paused === true ? words.replayPaused : undefined),
    ...optionalFact(labWords.replica.status, replica.answers ? replica.impaired?.message : undefined),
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
 * Describes a replication mode, and whether commits wait for the standby. They never wait for an asynchronous standby.
 * They always wait for a synchronous one that is the only one of its source, or is listed in `commitsNeed`. Any other
 * synchronous standby is one of a group that confirms commits.
 */
function describeMode({ database, replica: { node }, sync }: ReplicationStream, mode: string): string {
  if (sync.synchronous !== true) return `${mode}: ${words.commits.neverWait(node)}`;
  const isOnlySynchronous = !database.replicas.some(
    (other) => other.node !== node && other.sync?.node === sync.node && other.sync.synchronous === true,
  );
  const commitsAlwaysWait = isOnlySynchronous || database.commitsNeed?.includes(node) === true;
  return `${mode}: ${(commitsAlwaysWait ? words.commits.alwaysWait : words.commits.waitForGroup)(node)}`;
}
