import { LabError } from '../../../shared/errors.ts';
import { getForeignOwner } from '../../../shared/model/foreign-owner.ts';
import type { LabSummary } from '../../../shared/model/lab.ts';
import type { RemovalReceipt } from '../../../shared/model/run.ts';
import { plural } from '../../../shared/text/sentences.ts';
import { requireConsent, printResult, type CliContext } from '../cli.ts';
import { createUnknownLabError } from '../../lib/unknown-errors.ts';
import { followRun } from './follow-run.ts';
import { fetchLabSummaries } from './labs.ts';

/** The options of `quorate destroy`. */
export interface DestroyOptions {
  readonly all?: true;
  /** Selects the labs that the current user has deployed. */
  readonly mine?: true;
  readonly yes?: true;
  readonly keepSnapshots?: true;
}

/**
 * Runs `quorate destroy`: destroys labs in parallel, and prints a receipt for each, which lists what was removed and
 * what remained. On a terminal it first says what will be removed, and asks for confirmation.
 * @throws LabError 'input/unknown' before anything was removed; the error of the first run that failed
 */
export async function runDestroyCommand(
  cli: CliContext,
  names: readonly string[],
  options: DestroyOptions,
): Promise<void> {
  const labs = await fetchLabSummaries(cli);
  const selectedLabs = selectLabs(labs, names, options);
  if (selectedLabs.length === 0)
    return printResult(cli, 'destroy', [], () => [
      labs.length === 0 ? 'There are no labs.' : 'None of the labs is yours.',
    ]);
  const keepSnapshots = options.keepSnapshots === true;
  const snapshotCount = keepSnapshots ? 0 : await countSnapshots(cli, selectedLabs);
  const snapshotsSuffix =
    snapshotCount === 0 ? '' : ` and ${snapshotCount} ${snapshotCount === 1 ? 'snapshot' : 'snapshots'}`;
  const question = `Destroy ${selectedLabs.map(describeLab).join(', ')}${snapshotsSuffix}? All data in them is deleted.`;
  await requireConsent(cli, options, question, 'Nothing was destroyed.');
  const results = await Promise.allSettled(selectedLabs.map((lab) => destroySingleLab(cli, lab.name, keepSnapshots)));
  const receipts = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
  printResult(cli, 'destroy', receipts, () => receipts.flatMap(({ lab, receipt }) => formatReceipt(lab, receipt)));
  for (const result of results) if (result.status === 'rejected') throw result.reason;
}

/**
 * Returns the labs that the arguments select: all labs, the user's own labs, or the named labs.
 * @throws LabError 'input/*'
 */
function selectLabs(
  labs: readonly LabSummary[],
  names: readonly string[],
  { all, mine }: DestroyOptions,
): readonly LabSummary[] {
  const selectorCount = [names.length > 0, all, mine].filter(Boolean).length;
  if (selectorCount > 1)
    throw new LabError('input/invalid', 'Use only one of these: lab names, --mine or --all.', { field: 'lab' });
  if (all) return labs;
  // `--mine` skips a lab without a known owner, since it could belong to anybody.
  if (mine) return labs.filter(({ owner }) => owner?.isYou === true);
  if (names.length === 0)
    throw new LabError('input/invalid', 'The name of a lab is missing.', {
      field: 'lab',
      fix: '`quorate destroy LAB…`, `--mine` or `--all`',
    });
  return [...new Set(names)].map((name) => {
    const lab = labs.find((candidate) => candidate.name === name);
    if (lab) return lab;
    throw createUnknownLabError(name);
  });
}

async function countSnapshots(cli: CliContext, labs: readonly LabSummary[]): Promise<number> {
  const snapshots = await cli.client.call('snapshot.list', {});
  return snapshots.filter(({ lab }) => labs.some(({ name }) => name === lab)).length;
}

async function destroySingleLab(
  cli: CliContext,
  lab: string,
  keepSnapshots: boolean,
): Promise<{ lab: string; receipt: RemovalReceipt | null }> {
  const { runId } = await cli.client.call('lab.destroy', { lab, keepSnapshots });
  const run = await followRun(cli, runId, { keepsFailedRun: true, printsJsonLines: false });
  return { lab, receipt: run.receipt ?? null };
}

function describeLab(lab: LabSummary): string {
  const owner = getForeignOwner(lab);
  const ownerSuffix = owner === null ? '' : `, deployed by ${owner}`;
  return `${lab.name} (${lab.nodes.length} ${plural(lab.nodes.length, 'node', 'nodes')}${ownerSuffix})`;
}

function formatReceipt(lab: string, receipt: RemovalReceipt | null): string[] {
  if (!receipt) return [`${lab}: destroyed`];
  const seconds = (receipt.ms / 1000).toFixed(1);
  return [
    `${lab}: destroyed in ${seconds} s`,
    ...receipt.removed.map(({ kind, name }) => `  removed  ${kind} ${name}`),
    ...receipt.remained.map(({ kind, name, why }) => `  REMAINED ${kind} ${name}: ${why}`),
  ];
}
