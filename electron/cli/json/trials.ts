import type { DrillView, DrillSample } from '../../../shared/model/drill.ts';
import type {
  ClientSummary,
  ExperimentCard,
  ExperimentPreview,
  ExperimentReport,
  ExperimentView,
  StoredExperiment,
} from '../../../shared/model/experiment.ts';
import type { ProofView } from '../../../shared/model/proof.ts';
import type { ChangedTimer } from '../../../shared/model/timer.ts';
import type * as Json from '../../../shared/public/index.ts';
import type { JsonKeys } from '../../core/public-json/keys.ts';
import type { TestReport } from '../../features/trials/recipe-test/report.ts';
import { problemKeys } from './files.ts';
import type { ApplicationReport } from '../../../shared/model/application.ts';

/** The report of `quorate recipe test`, with the name and version hash of the tested recipe. */
export type TestedRecipe = TestReport & { readonly recipe: string; readonly hash: string };

/** The keys of one timed write or ping of a drill. */
const drillSampleKeys: JsonKeys<DrillSample, Json.Tick> = { ms: 'number', took: 'number', ok: 'boolean' };

const timerKeys: JsonKeys<ChangedTimer, Json.ChangedTimer> = {
  name: 'text',
  valueMs: 'number',
  defaultMs: 'number',
  isObserved: 'boolean',
  nodes: ['text'],
  setting: 'text',
  command: { on: 'text', line: 'text' },
};

/**
 * The keys that `quorate drill --json` prints, with the type of each.
 *
 * In this and the other tables, `[x]` is a list of `x`, and a `flag` is either true or absent. Keys that a table does
 * not list are not printed. The keys are published, and are documented on the `Json` types.
 */
export const drillKeys: JsonKeys<DrillView, Json.Drill> = {
  lab: 'text',
  recipe: 'text',
  way: 'text',
  fault: 'text',
  target: { asked: 'text', node: 'text', led: 'boolean' },
  database: 'text',
  at: 'number',
  outcome: 'text',
  stoppedAt: 'number',
  laps: [{ id: 'text', title: 'text', ms: 'number' }],
  writes: {
    attempted: 'number',
    acknowledged: 'number',
    failed: 'number',
    lost: [{ n: 'number', ms: 'number', node: 'text' }],
    checkedAt: 'number',
    unacknowledged: 'number',
    longestGap: 'number',
    why: 'text',
  },
  clients: [{ node: 'text', acknowledged: 'number', refused: 'number', unknown: 'number', lost: 'number' }],
  reads: [{ node: 'text', state: 'text' }],
  canary: { from: 'text', every: 'number', ticks: [drillSampleKeys] },
  path: { from: 'text', to: 'text', sent: 'number', answered: 'number', gap: 'number', ticks: [drillSampleKeys] },
  left: 'text',
  restored: 'boolean',
  restoredAt: 'number',
  remedy: [{ on: 'text', line: 'text' }],
  timers: [timerKeys],
};

/** The keys that `quorate prove --json` prints. */
export const proofKeys: JsonKeys<ProofView, Json.Proof> = {
  lab: 'text',
  headline: 'text',
  database: 'text',
  nodes: ['text'],
  skipped: [{ node: 'text', why: 'text' }],
  current: 'text',
  trials: [
    {
      node: 'text',
      headline: 'text',
      zoneNodes: ['text'],
      predicted: 'boolean',
      reason: 'text',
      maybe: 'flag',
      happened: 'text',
      judgement: 'text',
      secondsWithoutWrites: 'number',
      from: 'text',
      why: 'text',
    },
  ],
  judgement: 'text',
  restarted: ['text'],
  restores: ['text'],
  changes: ['text'],
  timers: [timerKeys],
};

/** The public JSON keys of an experiment in the list of available experiments. */
export const experimentCardKeys: JsonKeys<ExperimentCard, Json.ExperimentCard> = {
  name: 'text',
  title: 'text',
  description: 'text',
};

/** The public JSON keys of an experiment's preview, which shows its schedule without running it. */
export const experimentPreviewKeys: JsonKeys<ExperimentPreview, Json.ExperimentPreview> = {
  ...experimentCardKeys,
  steps: ['text'],
  waits: 'number',
  mayErase: 'boolean',
  problems: [problemKeys],
};

const writeCountsKeys: JsonKeys<Pick<ClientSummary, keyof Json.WriteCounts>, Json.WriteCounts> = {
  acknowledged: 'number',
  refused: 'number',
  unknown: 'number',
  lost: 'number',
};

const experimentSubjectKeys: JsonKeys<Pick<ExperimentView, keyof Json.ExperimentSubject>, Json.ExperimentSubject> = {
  id: 'text',
  lab: 'text',
  recipe: 'text',
  settings: ['text'],
  name: 'text',
  title: 'text',
  seed: 'number',
  duration: 'number',
  complete: 'boolean',
};

/** The public JSON keys of what the application of `quorate run` has done. */
export const applicationKeys: JsonKeys<ApplicationReport, Json.Application> = {
  name: 'text',
  image: 'text',
  command: 'text',
  outcome: 'text',
  summary: 'text',
  exitCode: 'number',
  startedAt: 'number',
  readyAt: 'number',
  endedAt: 'number',
  missedFaults: ['text'],
  stalls: [{ from: 'number', to: 'number', faults: ['text'], hasErrors: 'boolean' }],
  longestSilence: { from: 'number', to: 'number' },
  lineCount: 'number',
  lines: [{ ms: 'number', stream: 'text', text: 'text', omittedBefore: 'number' }],
};

/** The public JSON keys of an experiment's report. */
export const experimentReportKeys: JsonKeys<ExperimentView | ExperimentReport, Json.ExperimentReport> = {
  ...experimentSubjectKeys,
  description: 'text',
  database: 'text',
  at: 'number',
  verdict: 'text',
  why: 'text',
  faults: [
    { kind: 'text', title: 'text', nodes: ['text'], from: 'number', inPlace: 'number', ending: 'number', to: 'number' },
  ],
  writes: { ...writeCountsKeys, unknownPresent: 'number', refusedPresent: 'number' },
  lost: [{ node: 'text', count: 'number', first: 'number', last: 'number', from: 'number', to: 'number' }],
  gaps: [{ from: 'number', to: 'number', checksMs: 'number' }],
  clients: [
    {
      ...writeCountsKeys,
      node: 'text',
      server: 'text',
      latency: { median: 'number', p99: 'number', max: 'number' },
      why: 'text',
      reads: 'number',
      failedReads: 'number',
      staleReads: 'number',
      maxAge: 'number',
    },
  ],
  readFrom: ['text'],
  points: [{ node: 'text', ms: 'number', took: 'number', result: 'text' }],
  stale: [{ node: 'text', ms: 'number', age: 'number' }],
  left: ['text'],
  timers: [timerKeys],
  application: applicationKeys,
  history: [
    {
      node: 'text',
      writes: [{ n: 'number', ms: 'number', took: 'number', result: 'text' }],
      reads: [{ ms: 'number', took: 'number', has: 'any' }],
    },
  ],
};

/** The public JSON keys of a stored experiment when reports are listed or compared. */
export const experimentFiguresKeys: JsonKeys<StoredExperiment, Json.ExperimentFigures> = {
  ...experimentSubjectKeys,
  ...writeCountsKeys,
  at: 'number',
  verdict: 'text',
  staleReads: 'number',
  maxAge: 'number',
  withoutWrites: 'number',
  longestGap: 'number',
  latency: 'number',
  application: {
    name: 'text',
    image: 'text',
    command: 'text',
    outcome: 'text',
    summary: 'text',
    missedFaults: ['text'],
  },
};

/** The keys that `quorate recipe test --json` prints. */
export const testReportKeys: JsonKeys<TestedRecipe, Json.TestReport> = {
  recipe: 'text',
  hash: 'text',
  scope: 'text',
  passed: 'boolean',
  seconds: 'number',
  cases: [
    {
      id: 'text',
      title: 'text',
      result: 'text',
      seconds: 'number',
      checks: [{ what: 'text', claimed: 'text', happened: 'text', result: 'text', details: ['text'] }],
    },
  ],
  kept: ['text'],
};
