import type { DatabaseView } from '../../shared/model/database.ts';
import type { LabSummary } from '../../shared/model/lab.ts';
import { findInterruption } from '../../shared/verdict/interruption.ts';
import { getQuorum } from '../../shared/verdict/quorum.ts';
import type { ActionInfo } from '../../shared/model/recipe.ts';
import type { Remedy } from '../../shared/verdict/remedy.ts';
import { listRepairs } from '../../shared/verdict/repairs.ts';
import type { RunView } from '../../shared/model/run.ts';
import { formatList } from '../../shared/text/sentences.ts';
import { hasNoReplicas } from '../../shared/verdict/strip-cell.ts';
import { getVerdictSeverity, computeVerdict } from '../../shared/verdict/verdict.ts';
import type { Verdict, VerdictInput } from '../../shared/verdict/verdict-types.ts';
import { getRunProgress } from '../lib/progress.ts';
import { formatRemedyTitle } from '../../shared/text/remedy-title.ts';
import { words } from '../lib/words.ts';
import type { MarkKind } from '../parts/kinds.ts';
import { countClusterNodes } from '../../shared/model/workloads.ts';

/** The one action that a lab's row on the home page suggests, with the title of its button. */
export type SuggestedLabAction =
  | { readonly do: 'open'; readonly title: string }
  | { readonly do: 'finish-restore'; readonly title: string }
  | { readonly do: 'start-all'; readonly title: string }
  | { readonly do: 'remedy'; readonly title: string; readonly remedy: Remedy };

/** The category under which the heading of "Your labs" counts a lab. */
export type LabGroup = 'running' | 'needs attention' | 'stopped' | 'changing';

/** The content of a row in "Your labs": a status mark, a headline with a note, and the suggested action. */
export interface LabRowContent {
  readonly mark: MarkKind;
  readonly group: LabGroup;
  readonly tone: 'plain' | 'warn' | 'danger';
  /** The node count that is shown under the name, e.g. `2 of 3 nodes running`. */
  readonly nodeCountText: string;
  /** The headline, without a final full stop. */
  readonly headline: string;
  readonly note: string;
  /** Whether the headline or the note is based on an observation of the databases, and so can be out of date. */
  readonly isBasedOnObservation: boolean;
  readonly suggestedAction: SuggestedLabAction;
}

/** What is known about a lab besides its summary. */
export interface LabRowFacts {
  /** The run that is changing the lab, or is waiting for the user. */
  readonly run: RunView | undefined;
  /** The databases of the current observation, or else of the last one. Empty if the lab was never observed. */
  readonly databases: readonly DatabaseView[];
  /** The lab's instances and their traffic, from the same observation as `databases`. */
  readonly workloads?: VerdictInput['workloads'];
  /** The nodes of the current observation, which also say whether they respond. */
  readonly nodes?: VerdictInput['nodes'] | undefined;
  /** The actions of the lab's recipe. */
  readonly actions?: readonly ActionInfo[] | undefined;
  readonly isEngineResponding: boolean;
  /**
   * Whether this row is observing its lab. If not, the row shows the last observation, and gets no further responses
   * from the servers.
   */
  readonly isWatched: boolean;
  /** The name of the snapshot to which the lab is only partly restored, if any. */
  readonly partlyRestoredSnapshot?: string | undefined;
}

/**
 * Decides what a lab's row on the home page shows. For the lab's health, the row has the same colour and the same first
 * repair as the lab's own screen.
 */
export function buildLabRowContent(lab: LabSummary, facts: LabRowFacts): LabRowContent {
  const content = selectContent(lab, facts);
  return { ...content, headline: content.headline.replace(/\.$/, '') };
}

/**
 * Decides what a lab's row shows from its last observation alone, for sorting and counting labs that may not be
 * watched.
 */
export function buildLastKnownLabRow(
  lab: LabSummary,
  runs: readonly RunView[],
  partlyRestoredSnapshot: string | undefined,
): LabRowContent {
  const run = runs.find((candidate) => candidate.lab === lab.name);
  return buildLabRowContent(lab, {
    run,
    databases: lab.databases,
    isEngineResponding: true,
    isWatched: false,
    partlyRestoredSnapshot,
  });
}

/**
 * Returns the content for the first case that applies: no engine, a run, a partial restore, a challenge, an interrupted
 * proof, and otherwise the lab's health. The mark `run` means in progress, and `todo` means not known.
 */
function selectContent(lab: LabSummary, facts: LabRowFacts): LabRowContent {
  const { run, isEngineResponding, partlyRestoredSnapshot } = facts;
  const runningCount = countRunningNodes(lab);
  const base = buildDefaultContent(lab);

  if (!isEngineResponding)
    return { ...base, mark: 'todo', group: 'stopped', headline: words.row.unknown, note: words.row.engineUnresponsive };
  if (run !== undefined) return { ...base, ...buildRunContent(run) };
  // The lab is being changed by a run whose steps are not known here, e.g. in another process.
  if (lab.runId !== null || lab.state === 'forming' || lab.warnings[0]?.code === 'change/running')
    return { ...base, mark: 'run', group: 'changing', headline: words.row.changing };
  if (partlyRestoredSnapshot !== undefined)
    return {
      ...base,
      ...needsAttention,
      headline: words.row.partlyRestored(partlyRestoredSnapshot),
      note: words.row.restoreInterrupted,
      suggestedAction: { do: 'finish-restore', title: words.run.finishRestore },
    };

  // A challenge hides the lab's status, so the row must not reveal it either.
  if (lab.concealed === true)
    return {
      ...base,
      mark: 'todo',
      group: runningCount > 0 ? 'running' : 'stopped',
      headline: computeVerdict(lab, /* now */ 0).text,
    };
  if (lab.warnings[0]?.code === 'proof/interrupted') return { ...base, ...buildIncompleteContent(lab) };

  return selectHealthContent(lab, facts);
}

const countRunningNodes = ({ nodes }: LabSummary): number => nodes.filter(({ state }) => state === 'running').length;

/** Returns the fields that a row has unless its case overrides them. */
function buildDefaultContent(lab: LabSummary) {
  const openAction: SuggestedLabAction = { do: 'open', title: words.row.open };
  const runningCount = countRunningNodes(lab);
  const total = lab.nodes.length;
  const isPartlyRunning = runningCount > 0 && runningCount < total;
  const nodes = isPartlyRunning
    ? words.row.someRunning(runningCount, total)
    : words.home.nodeCount(countClusterNodes(lab.nodes));
  return {
    nodeCountText: nodes,
    isBasedOnObservation: false,
    note: '',
    tone: 'plain',
    suggestedAction: openAction,
  } as const;
}

/**
 * Returns the content for the lab's health, from the first case that applies: a red verdict, an unfinished deploy, all
 * nodes stopped, some nodes down, and all nodes running. The *verdict* is the headline of the lab's own screen, which
 * the row shows unless it has something more specific to say.
 */
function selectHealthContent(lab: LabSummary, facts: LabRowFacts): LabRowContent {
  const runningCount = countRunningNodes(lab);
  const base = buildDefaultContent(lab);
  const health = assessHealth(lab, facts);
  const { verdict, suggestedAction } = health;
  const downNodes = describeDownNodes(lab);
  if (runningCount > 0 && getVerdictSeverity(verdict) === 'danger')
    return { ...buildVerdictContent(lab, verdict), ...needsAttention, mark: 'danger', tone: 'danger', suggestedAction };

  // A lab is `incomplete` after a run was interrupted or has failed. The row says so here only if the run has left a
  // node that never started, or if there is no other news.
  const hasNeverStartedNode = lab.nodes.some(({ state }) => state === 'created');
  const hasNothingElseToReport = downNodes === null && !health.isQuorumKnown;
  if (lab.state === 'incomplete' && (hasNeverStartedNode || hasNothingElseToReport))
    return { ...base, ...buildIncompleteContent(lab) };

  // Sleep, silent nodes and a restart of the engine are no fault of the lab, and its verdict names them.
  const interruption = findInterruption(lab)?.code;
  if (downNodes === null && (interruption !== undefined || (verdict.isUnobserved && verdict.mark === 'todo')))
    return { ...buildVerdictContent(lab, verdict), isBasedOnObservation: false, mark: verdict.mark, group: 'running' };
  if (downNodes === null) return selectAllRunningContent(lab, facts, health);
  if (runningCount === 0 && downNodes.isStoppedOrNeverStarted)
    return {
      ...base,
      mark: 'stopped',
      group: 'stopped',
      headline: words.row.stopped,
      note: interruption === undefined ? words.row.allStopped : `${verdict.detail}.`,
      suggestedAction: { do: 'start-all', title: words.row.start },
    };
  return buildNodesDownContent(lab, downNodes.headline, health);
}

/** What the observation of a lab's databases says about its health. */
interface LabHealth {
  readonly verdict: Verdict;
  /** Whether the quorum of any database is known. If none is, only the states of the nodes can be reported. */
  readonly isQuorumKnown: boolean;
  /** The lab's first repair or, if there is none, opening the lab. */
  readonly suggestedAction: SuggestedLabAction;
}

function assessHealth(lab: LabSummary, { databases, nodes, workloads, actions = [] }: LabRowFacts): LabHealth {
  const verdictInput = { ...lab, nodes: nodes ?? lab.nodes, databases, workloads };
  const verdict = computeVerdict(verdictInput, /* now */ 0);
  const [remedy] = listRepairs(verdictInput, actions);
  const suggestedAction: SuggestedLabAction =
    remedy === undefined
      ? buildDefaultContent(lab).suggestedAction
      : { do: 'remedy', title: formatRemedyTitle(remedy, actions), remedy };
  const isQuorumKnown = databases.map(getQuorum).some(({ state }) => state !== 'unknown');
  return { verdict, isQuorumKnown, suggestedAction };
}

/** Returns a row that shows the verdict: its text as the headline, and its second line as the note. */
function buildVerdictContent(lab: LabSummary, { text, detail }: Verdict): Omit<LabRowContent, 'mark' | 'group'> {
  return {
    ...buildDefaultContent(lab),
    isBasedOnObservation: true,
    headline: text,
    note: detail === '' ? '' : `${detail}.`,
  };
}

/** Returns the row of a lab with nodes that are down. `headline` names them, so the verdict moves to the note. */
function buildNodesDownContent(
  lab: LabSummary,
  headline: string,
  { verdict, isQuorumKnown, suggestedAction }: LabHealth,
): LabRowContent {
  const areAllUnreachable = lab.nodes.every(({ state }) => state === 'unreachable');
  const noteWithoutQuorum = areAllUnreachable
    ? words.row.nodesMayStillRun
    : words.row.otherNodesRunning(countRunningNodes(lab), lab.nodes.length);
  const verdictSentence = verdict.text.endsWith('…') ? verdict.text : `${verdict.text}.`;
  const isFine = isQuorumKnown && verdict.mark === 'ok';
  return {
    ...buildDefaultContent(lab),
    ...(isFine ? { mark: 'ok', group: 'running' } : needsAttention),
    isBasedOnObservation: isQuorumKnown,
    headline,
    note: isQuorumKnown ? verdictSentence : noteWithoutQuorum,
    suggestedAction,
  };
}

/**
 * Returns the row of a lab whose nodes all run, from the first case that applies: an amber verdict that an unfinished
 * run explains, no cluster, no usable observation, and otherwise the verdict.
 */
function selectAllRunningContent(
  lab: LabSummary,
  { databases, isWatched }: LabRowFacts,
  { verdict, isQuorumKnown, suggestedAction }: LabHealth,
): LabRowContent {
  const base = buildDefaultContent(lab);
  const isAmber = getVerdictSeverity(verdict) === 'warn';
  // The remedy `finish` completes a run that was interrupted or has failed.
  const hasUnfinishedRun = suggestedAction.do === 'remedy' && suggestedAction.remedy.do === 'finish';
  if (isAmber && hasUnfinishedRun) return { ...base, ...buildIncompleteContent(lab) };
  const hasNoCluster = databases.length > 0 && databases.every(hasNoReplicas);
  if (hasNoCluster) return { ...base, mark: 'todo', group: 'running', headline: verdict.text };
  // Without a usable observation, a watched row is still checking, and any other is unknown.
  const unobservedRow = isWatched
    ? ({ ...base, mark: 'run', group: 'running', headline: words.row.checking } as const)
    : ({ ...base, mark: 'todo', group: 'running', headline: words.row.unknown } as const);
  if (databases.length === 0) {
    const [warning] = lab.warnings;
    if (warning !== undefined)
      return { ...unobservedRow, mark: 'warn', headline: words.row.unknown, note: warning.message };
    return { ...unobservedRow, note: isWatched ? '' : words.row.neverChecked };
  }
  if (!isQuorumKnown) return { ...unobservedRow, note: isWatched ? words.row.noResponseYet : words.row.noResponse };
  if (isAmber) return { ...buildVerdictContent(lab, verdict), ...needsAttention, suggestedAction };
  // A verdict that is in progress waits for responses, which do not arrive while the lab is not watched.
  if (verdict.mark === 'run' && !isWatched) return { ...unobservedRow, note: words.row.noResponse };
  return { ...buildVerdictContent(lab, verdict), mark: verdict.mark, group: 'running' };
}

/**
 * Formats the counts beside the heading of "Your labs", e.g. `2 running, 1 needs attention`.
 * @param findPartialRestore returns the snapshot to which a lab is only partly restored
 */
export function formatLabCounts(
  labs: readonly LabSummary[],
  runs: readonly RunView[],
  findPartialRestore: (lab: string) => string | undefined,
): string {
  const groups = labs.map((lab) => buildLastKnownLabRow(lab, runs, findPartialRestore(lab.name)).group);
  const countFormatters: readonly (readonly [LabGroup, (number: number) => string])[] = [
    ['running', words.home.runningCount],
    ['changing', words.home.changingCount],
    ['needs attention', words.home.needsAttentionCount],
    ['stopped', words.home.stoppedCount],
  ];
  return countFormatters
    .flatMap(([group, formatCount]) => {
      const count = groups.filter((labGroup) => labGroup === group).length;
      return count > 0 ? [formatCount(count)] : [];
    })
    .join(', ');
}

const needsAttention = { mark: 'warn', group: 'needs attention', tone: 'warn' } as const;

/** Returns the row of a lab whose deploy or other change did not finish. */
function buildIncompleteContent({
  warnings: [warning],
}: LabSummary): Omit<LabRowContent, 'nodeCountText' | 'isBasedOnObservation'> {
  return {
    ...needsAttention,
    headline: words.row.incomplete,
    note: warning?.message ?? words.row.deployInterruptedOrRunningElsewhere,
    suggestedAction: { do: 'remedy', title: words.row.finish, remedy: { do: 'finish' } },
  };
}

/** Returns the row of a lab that a run is changing, or whose run has failed and waits for the user. */
function buildRunContent(
  run: RunView,
): Pick<LabRowContent, 'mark' | 'group' | 'tone' | 'headline' | 'note' | 'suggestedAction'> {
  const { stepNumber, stepCount } = getRunProgress(run);
  const suggestedAction: SuggestedLabAction = { do: 'open', title: words.row.show };
  if (run.state === 'failed') {
    const headline = `${words.run.stoppedAt(stepNumber, stepCount)}.`;
    return {
      ...needsAttention,
      mark: 'danger',
      tone: 'danger',
      headline,
      note: run.error?.message ?? '',
      suggestedAction,
    };
  }
  const note = run.steps[stepNumber - 1]?.title ?? '';
  return {
    mark: 'run',
    group: 'changing',
    tone: 'plain',
    headline: words.row.step(stepNumber, stepCount),
    note,
    suggestedAction,
  };
}

/** Describes the nodes that are in the worst state. Returns null if all nodes are running and connected. */
function describeDownNodes(lab: LabSummary): { headline: string; isStoppedOrNeverStarted: boolean } | null {
  const worstFirst = ['unreachable', 'gone', 'stopped', 'created', 'paused'] as const;
  const state = worstFirst.find((candidate) => lab.nodes.some((node) => node.state === candidate));
  // If all nodes are running, name the disconnected ones instead.
  const names = lab.nodes
    .filter((node) => (state === undefined ? node.cut : node.state === state))
    .map(({ name }) => name);
  if (names.length === 0) return null;
  const headline = words.row.sentenceByNodeState[state ?? 'cut'](formatList(names), names.length > 1);
  return { headline, isStoppedOrNeverStarted: state === 'stopped' || state === 'created' };
}
