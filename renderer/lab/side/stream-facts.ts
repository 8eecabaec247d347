import { formatList } from '../../../shared/text/sentences.ts';
import { formatReplicationLag } from '../../../shared/verdict/role-phrases.ts';
import { capitaliseFirstLetter } from '../../lib/format.ts';
import type { ReplicationStream } from '../canvas/replication/links.ts';
import { labWords } from '../words.ts';
import type { Fact } from './facts.svelte';

const words = labWords.replication;

/**
 * Lists what is known about one database's replication stream, for the side panel. The stream runs from a source to the
 * standby `replica`, and `sync` is what that standby reports about it. Measurements are shown only while the stream is
 * up.
 * @param isPast whether the view is a past one, for which the flight recorder stores no lag
 */
export function listStreamFacts(stream: ReplicationStream, isPast: boolean): readonly Fact[] {
  const { database, replica, sync, state, why } = stream;
  const fact = (name: string, value: string | undefined): readonly Fact[] =>
    value === undefined || value === '' ? [] : [{ name, value, plain: true }];
  const isUp = state === 'up';
  const source = database.replicas.find(({ node }) => node === sync.node);
  // The term at each responding end, e.g. `3 on node-1`.
  const termTexts = [source, replica].flatMap((end) =>
    end?.answers === true && end.term !== null ? `${String(end.term)} on ${end.node}` : [],
  );
  // The standbys that replicate from this standby in turn.
  const downstream = database.replicas.filter(
    (other) => other !== replica && other.answers && other.sync?.node === replica.node,
  );
  const formatMode = (mode: string) => (isUp ? describeMode(stream, mode) : words.was(mode));
  const isCascading = isUp && sync.cascades === true && downstream.length > 0;
  const lag = formatReplicationLag(sync) ?? (isPast ? words.notRecorded : labWords.sync.notMeasured);
  return [
    ...fact(words.state, why === '' ? words.states[state] : `${words.states[state]}: ${why}`),
    ...fact(words.mode, sync.mode === undefined ? undefined : formatMode(sync.mode)),
    ...fact(labWords.sync.behind, isUp ? lag : undefined),
    ...fact(words.amongCopies, replica.answers && sync.lacks !== undefined ? words.rank(sync.lacks) : undefined),
    ...fact(words.replay, replica.answers && sync.paused === true ? words.paused : undefined),
    ...fact(labWords.replica.status, replica.answers ? replica.impaired?.message : undefined),
    ...fact(capitaliseFirstLetter(database.traits.words.term), [...new Set(termTexts)].join(', ')),
    ...fact(words.cascade, isCascading ? words.passesOn(formatList(downstream.map(({ node }) => node))) : undefined),
    { name: labWords.sync.from, value: sync.from },
    ...(sync.exclude.length === 0 ? [] : [{ name: labWords.sync.exclude, value: sync.exclude.join(', ') }]),
  ];
}

/**
 * Describes a replication mode, and what it means for commits. They do not wait for an asynchronous standby. They need
 * a synchronous standby if it is the only one of its source, or is listed in `commitsNeed`. Otherwise it is one of a
 * group.
 */
function describeMode({ database, replica: { node }, sync }: ReplicationStream, mode: string): string {
  if (sync.synchronous !== true) return `${mode}: ${words.commits.not(node)}`;
  const isOnlySynchronous = !database.replicas.some(
    (other) => other.node !== node && other.sync?.node === sync.node && other.sync.synchronous === true,
  );
  const isNeeded = isOnlySynchronous || database.commitsNeed?.includes(node) === true;
  return `${mode}: ${(isNeeded ? words.commits.needed : words.commits.group)(node)}`;
}
