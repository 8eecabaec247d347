import { listed } from '../../../shared/text/sentences.ts';
import { behindWords } from '../../../shared/verdict/copy-words.ts';
import { capitalised } from '../../lib/format.ts';
import type { Stream } from '../canvas/replication/links.ts';
import { labWords } from '../words.ts';
import type { Fact } from './facts.svelte';

const words = labWords.replication;

/**
 * What is known about the replication of one database over a link. Nothing that was measured is shown unless the link
 * is up.
 * @param isPast the recorder does not keep a lag
 */
export function streamFacts(stream: Stream, isPast: boolean): readonly Fact[] {
  const { database, replica, sync, state, why } = stream;
  const fact = (name: string, value: string | undefined): readonly Fact[] =>
    value === undefined || value === '' ? [] : [{ name, value, plain: true }];
  const isUp = state === 'up';
  const source = database.replicas.find(({ node }) => node === sync.node);
  const terms = [source, replica].flatMap((one) =>
    one?.answers === true && one.term !== null ? `${String(one.term)} on ${one.node}` : [],
  );
  const copies = database.replicas.filter((one) => one !== replica && one.answers && one.sync?.node === replica.node);
  const passesOn = isUp && sync.cascades === true && copies.length > 0;
  const lag = behindWords(sync) ?? (isPast ? words.notRecorded : labWords.sync.notMeasured);
  return [
    ...fact(words.state, why === '' ? words.states[state] : `${words.states[state]}: ${why}`),
    ...fact(words.mode, sync.mode === undefined ? undefined : isUp ? modeOf(stream, sync.mode) : words.was(sync.mode)),
    ...fact(labWords.sync.behind, isUp ? lag : undefined),
    ...fact(words.amongCopies, replica.answers && sync.lacks !== undefined ? words.rank(sync.lacks) : undefined),
    ...fact(words.replay, replica.answers && sync.paused === true ? words.paused : undefined),
    ...fact(labWords.replica.status, replica.answers ? replica.impaired?.message : undefined),
    ...fact(capitalised(database.traits.words.term), [...new Set(terms)].join(', ')),
    ...fact(words.cascade, passesOn ? words.passesOn(listed(copies.map(({ node }) => node))) : undefined),
    { name: labWords.sync.from, value: sync.from },
    ...(sync.exclude.length === 0 ? [] : [{ name: labWords.sync.exclude, value: sync.exclude.join(', ') }]),
  ];
}

function modeOf({ database, replica: { node }, sync }: Stream, mode: string): string {
  if (sync.synchronous !== true) return `${mode}: ${words.commits.not(node)}`;
  const isAlone = !database.replicas.some(
    (one) => one.node !== node && one.sync?.node === sync.node && one.sync.synchronous === true,
  );
  const isNeeded = isAlone || database.commitsNeed?.includes(node) === true;
  return `${mode}: ${(isNeeded ? words.commits.needed : words.commits.group)(node)}`;
}
