import { formatRestoreAdvice } from '../model/snapshot.ts';
import type {
  ProofOutcome,
  ProofJudgement,
  OpenProof,
  ProofPreview,
  ProofView,
  StoredProof,
  TrialResult,
} from '../model/proof.ts';
import { formatList, plural } from './sentences.ts';

/**
 * Returns the paragraphs that explain what a proof does to a lab. The app and the command line show them before they
 * ask for confirmation.
 */
export function describeProofPlan({
  nodes,
  zones = [],
  database,
  haltedDaemons: stoppedDaemonClauses,
}: ProofPreview): readonly string[] {
  const describeTarget = (name: string) => (zones.some((zone) => zone.name === name) ? `the zone ${name}` : name);
  const targets =
    nodes.length > 4 ? formatTargetCounts(nodes.length, zones.length) : formatList(nodes.map(describeTarget));
  return [
    `Quorate takes a snapshot and kills ${targets}${nodes.length > 1 ? ', one at a time,' : ''} while a client writes to ${database}. It starts ${plural(nodes.length + zones.length, 'the', 'each')} node again. It never restores the snapshot, but keeps it for you if the lab does not recover.`,
    'On a killed node, daemons that you stopped or paused run again, and settings and files that are only in memory are lost. Afterwards, another node may lead.',
    ...(stoppedDaemonClauses.length === 0 ? [] : [`In this lab, ${formatList(stoppedDaemonClauses)}.`]),
  ];
}

/** Counts the targets of a proof, e.g. `3 nodes and 2 zones`. */
function formatTargetCounts(total: number, zoneCount: number): string {
  const formatCount = (count: number, noun: string) =>
    count === 0 ? [] : [`${count} ${plural(count, noun, `${noun}s`)}`];
  return formatList([...formatCount(total - zoneCount, 'node'), ...formatCount(zoneCount, 'zone')]);
}

const outcomeTexts: Readonly<Record<ProofOutcome, string>> = {
  writes: 'writes go on',
  'no-writes': 'writes stop',
  'lost-writes': 'writes are lost',
  'other-outage': 'another part fails',
  'no-first-write': 'no write before the kill',
};

const judgementTexts: Readonly<Record<ProofJudgement, string>> = {
  right: 'as predicted',
  'too-much': 'promised too much',
  'too-careful': 'too careful',
};

/** Formats one trial (the kill of one node) as the cells of a row in a proof's table. */
export function formatTrialCells(trial: TrialResult) {
  const { predicted: wereWritesPromised, maybe: isFailureUncertain, happened: outcome } = trial;
  const { judgement, secondsWithoutWrites } = trial;
  const failedBeforeKill = outcome === 'no-first-write';
  const predictionBeforeKill = wereWritesPromised ? 'clients can write' : 'no writes now';
  const predictionAfterKill =
    isFailureUncertain === true ? 'writes may stop' : outcomeTexts[wereWritesPromised ? 'writes' : 'no-writes'];
  const writesNeverResumed = failedBeforeKill || outcome === 'no-writes';
  return {
    predicted: failedBeforeKill ? predictionBeforeKill : predictionAfterKill,
    happened: outcomeTexts[outcome],
    seconds: `${writesNeverResumed ? '> ' : ''}${secondsWithoutWrites.toFixed(1)} s`,
    judgement: judgementTexts[judgement],
  };
}

/**
 * Returns further details of a trial, a sentence each.
 * @param initialHeadline the headline with which the proof began
 */
export function listTrialNotes(trial: TrialResult, initialHeadline: string): readonly string[] {
  const { headline, reason: predictionReason, happened: outcome, why: failureDetail, from: clientNode } = trial;
  const isClientError = outcome === 'no-writes' || outcome === 'no-first-write';
  return [
    ...(trial.zoneNodes === undefined ? [] : [`This is the zone of ${formatList(trial.zoneNodes)}.`]),
    ...(headline === initialHeadline ? [] : [`The lab had changed. Its headline was "${headline}".`]),
    ...(predictionReason === null ? [] : [`Predicted because: ${predictionReason}.`]),
    ...(failureDetail === null
      ? []
      : [isClientError ? `The client on ${clientNode} got: ${failureDetail}` : failureDetail]),
  ];
}

/**
 * States a proof's result in a sentence. Null until there is a result. `judgement` is the worst judgement of all
 * trials.
 */
export function summariseProof({
  judgement,
  trials,
}: {
  readonly judgement: ProofJudgement | null;
  readonly trials: Readonly<StoredProof['trials']>;
}): string | null {
  if (judgement === null) return null;
  const worstTrials = trials.filter((trial) => trial.judgement === judgement);
  const nodes = formatList(
    worstTrials.map(({ node }) => node),
    'or',
  );
  const failedBeforeKill = worstTrials.some(({ happened }) => happened === 'no-first-write');
  if (judgement === 'too-much')
    return `The headline promised too much: ${failedBeforeKill ? 'clients cannot write even before a kill' : `the lab cannot lose ${nodes}`}.`;
  if (judgement === 'too-careful') return `The headline is too careful: the lab can lose ${nodes}.`;
  if (worstTrials.every(({ happened }) => happened === 'no-first-write'))
    return 'Clients cannot write, and the headline does not say that they can. No node was killed.';
  const zoneCount = worstTrials.filter(({ zoneNodes }) => zoneNodes !== undefined).length;
  if (zoneCount > 0 && worstTrials.length > 1)
    return `The headline was right for the ${formatTargetCounts(worstTrials.length, zoneCount)} that were tried.`;
  const allTriedNodes = worstTrials.length === 2 ? 'both nodes' : `all ${worstTrials.length} nodes`;
  return `The headline was right for ${worstTrials.length === 1 ? nodes : `${allTriedNodes} that were tried`}.`;
}

/** Describes how the lab was brought back after a proof, a sentence each. */
export function describeProofRestore({
  restarted: restartedNodes,
  restores: restoreSentences,
}: Pick<ProofView, 'restarted' | 'restores'>): readonly string[] {
  if (restoreSentences.length > 0)
    return [...restoreSentences, 'That restarted all nodes, so what was only in their memory is gone.'];
  if (restartedNodes.length === 0) return ['No node was restarted.'];
  const [was, their] = restartedNodes.length === 1 ? ['was', 'its'] : ['were', 'their'];
  return [`${formatList(restartedNodes)} ${was} started again, so what was only in ${their} memory is gone.`];
}

/** Says that a proof's snapshot was kept, and how to restore it. @param reason a clause without a full stop */
export const describeKeptSnapshot = (
  { lab, name }: { readonly lab: string; readonly name: string },
  reason: string,
): string =>
  `The snapshot ${name} was kept, because ${reason}. ${formatRestoreAdvice(lab, name)} erases all writes since the proof began.`;

/**
 * Returns the message and the fix for a lab whose proof has not ended. They are used both for a warning and for the
 * error that refuses a change.
 */
export function describeOpenProof(
  lab: string,
  { snapshot, state, restores: wasRestoring }: OpenProof,
): { readonly message: string; readonly fix: string } {
  if (state === 'running')
    return {
      message: `Another Quorate process is proving ${lab}.`,
      fix: 'Wait until it has ended, or cancel it there.',
    };
  return {
    message: `A proof of ${lab} was interrupted${state === 'elsewhere' ? ', or is running on another computer' : ''}.`,
    fix: wasRestoring
      ? `Its snapshot was being restored. ${formatRestoreAdvice(lab, snapshot)} completes that, and erases all writes since the proof began. To keep the lab as it is now, remove the snapshot ${snapshot}.`
      : `\`quorate finish ${lab}\` starts the nodes that it has killed, and keeps your writes. To keep the lab as it is now, remove the snapshot ${snapshot}.`,
  };
}
