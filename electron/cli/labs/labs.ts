import { toWireError } from '../../../shared/errors.ts';
import { getForeignOwner } from '../../../shared/model/foreign-owner.ts';
import type { LabSummary } from '../../../shared/model/lab.ts';
import { findInterruption } from '../../../shared/verdict/interruption.ts';
import { summariseVerdict, type VerdictSummary } from '../../../shared/verdict/summary.ts';
import { waitForAll } from '../../lib/wait-for-all.ts';
import { requireEngine, printResult, formatTable, type CliContext } from '../cli.ts';
import { createDraftWriter } from '../draft-lines.ts';
import { awaitFirstValue } from '../first-value.ts';

/**
 * Returns the summaries of all labs.
 * @throws LabError 'engine/*' if the engine does not respond, since an empty list would wrongly suggest that there are
 *   no labs
 */
export async function fetchLabSummaries(cli: CliContext): Promise<readonly LabSummary[]> {
  await requireEngine(cli);
  return awaitFirstValue(cli, 'labs', {}, { subject: 'the list of labs' });
}

/**
 * Adds the state and the headline (`verdict`) to a lab's summary. Both require querying the nodes, since the engine
 * does not know them. Returns null if the lab was destroyed in the meantime.
 */
async function addVerdict(cli: CliContext, lab: LabSummary): Promise<ObservedLab | null> {
  const unqueriedLab = { ...lab, verdict: summariseVerdict(lab), isInterrupted: findInterruption(lab) !== null };
  const hasNodesToQuery = lab.nodes.some(({ state }) => state === 'running' || state === 'paused');
  if (!hasNodesToQuery) return unqueriedLab;
  try {
    const view = await cli.client.call('lab.inspect', { lab: lab.name, usage: false, evidence: false }, cli.signal);
    return {
      ...lab,
      state: view.state,
      verdict: summariseVerdict(view),
      isInterrupted: findInterruption(view) !== null,
    };
  } catch (thrown) {
    const { code } = toWireError(thrown);
    if (code === 'input/unknown') return null;
    // If this lab's engine is unreachable, the labs on other engines are still shown.
    if (code === 'engine/unreachable') return unqueriedLab;
    throw thrown;
  }
}

/**
 * Runs `quorate list`: prints the labs, one per line. A terminal shows their names at once, and each headline when the
 * lab's nodes have responded.
 */
export async function runListCommand(cli: CliContext): Promise<void> {
  const summaries = await fetchLabSummaries(cli);
  const formatRows = (labs: readonly LabRow[]) => formatLabTable(labs, !isNarrow(cli.stdout));
  const rowsSoFar: (LabRow | null)[] = [...summaries];
  // Shows a provisional table, which the next call replaces.
  const showDraft = cli.json ? () => undefined : createDraftWriter(cli.stdout);
  const eraseDraft = () => showDraft([]);
  const observeAndRedraw = async (lab: LabSummary, index: number) => {
    const observedLab = await addVerdict(cli, lab);
    rowsSoFar[index] = observedLab;
    showDraft(formatRows(rowsSoFar.filter((other) => other !== null)));
    return observedLab;
  };
  showDraft(formatRows(summaries));
  const observations = summaries.map(observeAndRedraw);
  // After Ctrl+C or an error, the provisional table stays on the screen.
  await waitForAll(observations);
  const labs = (await Promise.all(observations)).filter((lab) => lab !== null);
  eraseDraft();
  printResult(cli, 'list', labs, () => formatRows(labs));
}

interface LabObservation {
  readonly verdict: VerdictSummary;
  /** Whether the headline is about an interruption, such as a restart of the engine. */
  readonly isInterrupted: boolean;
}
type ObservedLab = LabSummary & LabObservation;
/** A row of the table. `verdict` is missing until the lab's nodes have responded. */
type LabRow = LabSummary & Partial<LabObservation>;

/**
 * Whether the terminal is so narrow that the CREATED column would wrap the headline onto a second row. A terminal
 * without a size reports 0 columns.
 */
const isNarrow = ({ isTTY, columns }: CliContext['stdout']): boolean => isTTY && columns > 0 && columns < 100;

/**
 * Formats the table of labs. The columns OWNER and ON (the engine target) appear only if some lab has a value for them.
 */
function formatLabTable(labs: readonly LabRow[], showsCreated: boolean): readonly string[] {
  if (labs.length === 0) return ['There are no labs. `quorate recipes` lists what you can deploy.'];
  const hasOtherOwners = labs.some((lab) => getForeignOwner(lab) !== null);
  const hasEngineTargets = labs.some(({ place }) => place !== undefined);
  const heading = ['NAME', 'RECIPE', 'NODES', 'RUNNING', 'STATE', ...(showsCreated ? ['CREATED'] : [])];
  return formatTable([
    [...heading, ...(hasOtherOwners ? ['OWNER'] : []), ...(hasEngineTargets ? ['ON'] : []), 'HEADLINE'],
    ...labs.map((lab) => [
      lab.name,
      lab.recipe,
      String(lab.nodes.length),
      ...formatStateCells(lab),
      ...(showsCreated ? [lab.createdAt === null ? '' : new Date(lab.createdAt).toISOString().slice(0, 19) + 'Z'] : []),
      ...(hasOtherOwners ? [getForeignOwner(lab) ?? ''] : []),
      ...(hasEngineTargets ? [lab.place ?? ''] : []),
      formatHeadlineCell(lab),
    ]),
  ]);
}

/**
 * Returns the text of the HEADLINE column. The table cannot show the second line of a headline or its colour, so it
 * adds a remark in brackets in three cases: an interruption is the cause, all nodes are stopped or paused, or the lab
 * can lose a node but is not healthy.
 */
function formatHeadlineCell({ nodes, verdict, isInterrupted }: LabRow): string {
  if (verdict === undefined) return 'Checking…';
  const { text, detail, margin, healthy } = verdict;
  if (isInterrupted === true) return `${text} (${detail})`;
  const commonIdleState = ['stopped', 'paused'].find(
    (idleState) => nodes.length > 0 && nodes.every(({ state }) => state === idleState),
  );
  if (commonIdleState !== undefined) return `${text} (all nodes are ${commonIdleState})`;
  const canLoseNode = margin > 0;
  return canLoseNode && !healthy ? `${text} (not healthy)` : text;
}

/** Returns the RUNNING and STATE columns. Both are unknown while the lab's engine does not respond. */
function formatStateCells({ nodes, state, verdict }: LabRow): readonly string[] {
  if (nodes.length > 0 && nodes.every((node) => node.state === 'unreachable')) return ['?', 'unreachable'];
  const runningCount = nodes.filter((node) => node.state === 'running').length;
  const isPending = verdict === undefined;
  return [String(runningCount), isPending ? '…' : state];
}
