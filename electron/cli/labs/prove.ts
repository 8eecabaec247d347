import { parseOptionAmount } from '../../../shared/amounts/parse-amount.ts';
import { LabError } from '../../../shared/errors.ts';
import { proofTimeoutSeconds, type ProofView } from '../../../shared/model/proof.ts';
import type { RunView } from '../../../shared/model/run.ts';
import {
  describeProofPlan,
  summariseProof,
  describeProofRestore,
  formatTrialCells,
  listTrialNotes,
} from '../../../shared/text/proof-text.ts';
import { describeChangedTimers } from '../../../shared/text/timer-text.ts';
import { requireEngine, printNote, printResult, requireConsent, formatTable, type CliContext } from '../cli.ts';
import { followRun } from './follow-run.ts';
import { resolveTargetArguments } from '../nodes/find-node.ts';

/** The options of `quorate prove`. */
export interface ProveOptions {
  readonly yes?: true;
  readonly force?: true;
  /** The value of `--limit` as typed: how long to wait for writes after each kill, in seconds. */
  readonly limit: string;
}

/**
 * Runs `quorate prove`: tests a lab's headline by killing its nodes in turn, and prints what happened, even if the
 * proof ends early.
 * @param nodes the nodes and zones to kill; empty for all
 * @returns the exit code: 1 if the headline promised too much, or if no node could be tested
 * @throws LabError 'input/*' | 'engine/*' before anything was changed; the error of the run; 'cancelled'
 */
export async function runProveCommand(
  cli: CliContext,
  lab: string,
  nodes: readonly string[],
  options: ProveOptions,
): Promise<number> {
  const timeoutSeconds = parseOptionAmount('limit', options.limit, proofTimeoutSeconds);
  await requireEngine(cli);
  const request = {
    lab,
    nodes: (await resolveTargetArguments(cli, lab, nodes)).map(({ node }) => node),
    ...(options.force ? { force: true } : {}),
  };
  const preview = await cli.client.call('proof.preview', request);
  for (const paragraph of describeProofPlan(preview)) printNote(cli, paragraph);
  await requireConsent(cli, options, `Prove "${preview.headline}" on ${lab}?`, 'Nothing was changed.');
  const { runId } = await cli.client.call('lab.prove', { ...request, limit: timeoutSeconds });
  const printProof = (proof: ProofView) => printResult(cli, 'prove', proof, () => formatProofResult(proof));
  // A proof that failed is still printed if it has tested a node or changed the lab.
  const printPartialProof = ({ proof }: RunView) => {
    if (proof === undefined) return;
    const hasChangedLab = proof.restarted.length > 0 || proof.restores.length > 0;
    if (proof.trials.length > 0 || hasChangedLab) printProof(proof);
  };
  const { proof } = await followRun(cli, runId, {
    keepsFailedRun: true,
    printsJsonLines: false,
    onFailure: printPartialProof,
  });
  if (proof === undefined) throw new LabError('internal', 'The run has no result of a proof.');
  printProof(proof);
  if (proof.judgement === null) printNote(cli, 'No node could be tried, so nothing is proved.');
  // `too-careful` means that the lab survived more than its headline promised.
  const hasHeadlineHeld = proof.judgement === 'right' || proof.judgement === 'too-careful';
  return hasHeadlineHeld ? 0 : 1;
}

/** Formats a proof: a table with a row per node, the overall result, and what the proof has changed in the lab. */
export function formatProofResult(proof: ProofView): readonly string[] {
  // `trials` has one entry for each node that was killed. `changes` lists how the lab differs from its state before the
  // proof, and is null until the lab is restored.
  const { lab, headline, trials, skipped, changes } = proof;
  const rows = trials.map((trial) => {
    const { predicted, happened, seconds, judgement } = formatTrialCells(trial);
    return [trial.node, predicted, happened, seconds, judgement];
  });
  const summary = summariseProof(proof);
  return [
    `${lab}: ${headline}`,
    ...(rows.length === 0 ? [] : formatTable([['NODE', 'PREDICTED', 'HAPPENED', 'WITHOUT WRITES', 'RESULT'], ...rows])),
    ...trials.flatMap((trial) => listTrialNotes(trial, headline).map((line) => `${trial.node}: ${line}`)),
    ...skipped.map(({ node, why }) => `${node} was not tried: ${why}.`),
    ...(rows.length === 0 ? [] : describeChangedTimers(proof)),
    ...(summary === null ? [] : ['', summary]),
    ...(changes === null ? [] : describeProofRestore(proof)),
    ...(changes === null || changes.length === 0
      ? []
      : ['What is different now:', ...changes.map((change) => `  ${change}`)]),
  ];
}
