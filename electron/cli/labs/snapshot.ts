import { LabError } from '../../../shared/errors.ts';
import { formatDiskSize } from '../../../shared/text/disk-size.ts';
import type { Snapshot } from '../../../shared/model/snapshot.ts';
import { requireConsent, requireEngine, printNote, printResult, formatTable, type CliContext } from '../cli.ts';
import { followRun } from './follow-run.ts';
import { fetchLabSummaries } from './labs.ts';
import { withApproval, type ApprovalOptions } from '../recipes/approve.ts';

async function findSnapshot(cli: CliContext, lab: string, name: string): Promise<Snapshot | undefined> {
  return (await cli.client.call('snapshot.list', { lab })).find((one) => one.name === name);
}

/** Runs `quorate snapshot take`: saves a snapshot of a lab, and prints its name and size. */
export async function takeSnapshot(
  cli: CliContext,
  lab: string,
  requestedName: string | undefined,
  options: { readonly force?: true } = {},
): Promise<void> {
  await requireEngine(cli);
  const { runId, name } = await cli.client.call('snapshot.take', {
    lab,
    ...(requestedName === undefined ? {} : { name: requestedName }),
    ...(options.force === true ? { force: true } : {}),
  });
  await followRun(cli, runId, { keepsFailedRun: false, printsJsonLines: false });
  const snapshot = await findSnapshot(cli, lab, name);
  if (snapshot === undefined) throw new LabError('engine/not-found', `${name} was saved, but has been removed since.`);
  printResult(cli, 'snapshot', snapshot, () => [`${lab}: saved as ${name}, ${formatDiskSize(snapshot.bytes)}`]);
}

/** Runs `quorate snapshot list`: prints the snapshots of one lab, or of all labs. */
export async function listSnapshots(cli: CliContext, lab: string | undefined): Promise<void> {
  await requireEngine(cli);
  const snapshots = await cli.client.call('snapshot.list', lab === undefined ? {} : { lab });
  printResult(cli, 'snapshots', snapshots, () => {
    if (snapshots.length === 0)
      return [`There are no snapshots. \`quorate snapshot take ${lab ?? 'LAB'}\` saves a lab.`];
    const rows = snapshots.map((snapshot) => {
      const isTimeUnknown = snapshot.takenAt === 0;
      const takenAt = isTimeUnknown ? '' : `${new Date(snapshot.takenAt).toISOString().slice(0, 19)}Z`;
      return [
        snapshot.lab,
        snapshot.name,
        takenAt,
        String(snapshot.nodes.length),
        formatDiskSize(snapshot.bytes),
        getRemark(snapshot),
      ];
    });
    return formatTable([['LAB', 'SNAPSHOT', 'TAKEN', 'NODES', 'SIZE', ''], ...rows]);
  });
}

function getRemark({ complete: isComplete, proof: isFromProof }: Snapshot): string {
  if (!isComplete) return 'interrupted: cannot be restored';
  return isFromProof === true ? 'taken by an unfinished proof' : '';
}

/**
 * Runs `quorate snapshot restore`. If the lab still exists, it first says what will be lost, and asks for confirmation.
 */
export async function restoreSnapshot(
  cli: CliContext,
  lab: string,
  name: string,
  options: ApprovalOptions,
): Promise<void> {
  await requireEngine(cli);
  const currentLab = (await fetchLabSummaries(cli)).find((one) => one.name === lab);
  const snapshot = await findSnapshot(cli, lab, name);
  if (currentLab !== undefined && snapshot !== undefined) {
    const takenAtText = new Date(snapshot.takenAt).toLocaleString('en-GB');
    const addedNodes = currentLab.nodes.filter((node) => !snapshot.nodes.some((saved) => saved.name === node.name));
    const addedNodesText =
      addedNodes.length === 0 ? '' : `, and ${addedNodes.map((node) => node.name).join(', ')}, added since`;
    const question = `Restore ${lab} to ${name}? This discards all changes since ${takenAtText}${addedNodesText}.`;
    await requireConsent(cli, options, question, 'Nothing was changed.');
  }
  const { runId } = await withApproval(cli, options, () => cli.client.call('snapshot.restore', { lab, name }));
  await followRun(cli, runId, { keepsFailedRun: true, printsJsonLines: false });
  printResult(cli, 'snapshot-change', { lab, snapshot: name }, () => [`${lab}: restored to ${name}`]);
}

/** Runs `quorate snapshot remove`, after asking for confirmation. */
export async function removeSnapshot(
  cli: CliContext,
  lab: string,
  name: string,
  options: { readonly yes?: true },
): Promise<void> {
  await requireEngine(cli);
  await requireConsent(cli, options, `Remove the snapshot ${name} of ${lab}?`, 'Nothing was removed.');
  await cli.client.call('snapshot.remove', { lab, name });
  printResult(cli, 'snapshot-change', { lab, snapshot: name }, () => [`${lab}: snapshot ${name} removed`]);
  if (!cli.json) printNote(cli, `${lab} itself was not changed.`);
}
