import type { WireError } from '../../../shared/errors.ts';
import type { PacketRow } from '../../../shared/model/capture.ts';
import type { ChallengeView } from '../../../shared/model/challenge.ts';
import type { DrillView } from '../../../shared/model/drill.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import type {
  ExperimentCard,
  ExperimentPreview,
  ExperimentReport,
  ExperimentView,
  StoredExperiment,
} from '../../../shared/model/experiment.ts';
import type { LabLink, LinkInput, LinksChanged } from '../../../shared/model/link.ts';
import type { LogLine } from '../../../shared/model/logs.ts';
import type { ProofView } from '../../../shared/model/proof.ts';
import type { RecipeReview } from '../../../shared/model/recipe-folder.ts';
import type { ActionInfo, LabDocument } from '../../../shared/model/recipe.ts';
import type { LabFileContent } from '../../../shared/model/lab-file.ts';
import type { RemovalReceipt, RunView } from '../../../shared/model/run.ts';
import type { Snapshot } from '../../../shared/model/snapshot.ts';
import type { PacketTrace } from '../../../shared/network/trace.ts';
import type { RecipeCard } from '../../../shared/model/recipe-card.ts';
import type { WalkthroughCard } from '../../../shared/walkthrough/walkthrough.ts';
import type * as Json from '../../../shared/public/index.ts';
import { toPublicJson, type JsonKeys } from '../../core/public-json/keys.ts';
import { labLinkKeys, verdictKeys } from '../../core/public-json/lab.ts';
import type { LabInspection } from '../labs/inspection.ts';
import {
  validatedFileKeys,
  fileProblemKeys,
  appliedFileKeys,
  labFileKeys,
  walkthroughCardKeys,
  type AppliedFile,
  type ValidatedFile,
} from './files.ts';
import { challengeKeys } from './challenge.ts';
import { dataFileKeys, loadedDataKeys } from './data.ts';
import {
  inspectionKeys,
  labSummaryKeys,
  repairOutcomeKeys,
  snapshotKeys,
  type ListedLab,
  type RepairOutcome,
} from './labs.ts';
import { diagnosisKeys, remoteKeys, type DoctorFindings } from './machine.ts';
import { graphKeys, traceKeys, type DrawnNetwork } from './network.ts';
import { actionKeys, recipeKeys, recipeReviewKeys } from './recipes.ts';
import { failureKeys, labEventKeys, receiptKeys, runKeys } from './runs.ts';
import {
  drillKeys,
  applicationKeys,
  experimentCardKeys,
  experimentFiguresKeys,
  experimentPreviewKeys,
  experimentReportKeys,
  proofKeys,
  testReportKeys,
  type TestedRecipe,
} from './trials.ts';
import type { ApplicationReport } from '../../../shared/model/application.ts';

/**
 * The internal type behind each `--json` output that has one. Commands build the other outputs directly in their public
 * form.
 */
interface InternalTypeByOutput {
  readonly inspect: LabInspection;
  readonly list: readonly ListedLab[];
  readonly recipes: readonly RecipeCard[];
  readonly recipe: RecipeCard;
  readonly destroy: readonly { readonly lab: string; readonly receipt: RemovalReceipt | null }[];
  readonly snapshot: Snapshot;
  readonly snapshots: readonly Snapshot[];
  readonly log: LogLine;
  readonly event: LabEvent;
  readonly packet: PacketRow;
  readonly actions: readonly ActionInfo[];
  readonly do: RunView;
  readonly trace: PacketTrace;
  readonly graph: DrawnNetwork;
  readonly link: { readonly lab: string; readonly links: readonly LinkInput[]; readonly faults: readonly LabLink[] };
  readonly partition: Omit<LinksChanged, 'links'> & { readonly lab: string; readonly faults: readonly LabLink[] };
  readonly repair: RepairOutcome;
  readonly drill: DrillView;
  readonly prove: ProofView;
  readonly experiments: readonly ExperimentCard[];
  readonly 'experiment-preview': ExperimentPreview;
  readonly experiment: ExperimentView | ExperimentReport;
  readonly run: { readonly lab: string; readonly application: ApplicationReport };
  readonly reports: readonly StoredExperiment[];
  readonly 'recipe-show': RecipeReview;
  readonly 'recipe-test': TestedRecipe;
  readonly challenge: ChallengeView;
  readonly walkthroughs: readonly WalkthroughCard[];
  readonly 'walkthrough-mistakes': Omit<ValidatedFile, 'kind' | 'notes'>;
  readonly validate: ValidatedFile;
  readonly export: LabFileContent;
  readonly apply: AppliedFile;
  readonly files: readonly LabDocument[];
  readonly doctor: DoctorFindings;
  readonly error: { readonly error: WireError };
}

/** The name of an output that a command prints with `--json`. */
export type OutputName = keyof Json.Outputs;

/**
 * The value that a command passes in to print the output `Name`: its internal type if it has one, otherwise its public
 * type.
 */
export type OutputSource<Name extends OutputName> = Name extends keyof InternalTypeByOutput
  ? InternalTypeByOutput[Name]
  : Json.Outputs[Name];

/**
 * The public keys of every `--json` output, with the type of each. An array stands for a list of its element. Keys that
 * are not listed here are never printed.
 */
export const outputKeys: { readonly [Name in OutputName]: JsonKeys<OutputSource<Name>, Json.Outputs[Name]> } = {
  inspect: inspectionKeys,
  list: [labSummaryKeys],
  recipes: [recipeKeys],
  recipe: recipeKeys,
  wait: { lab: 'text', for: 'text', seconds: 'number', verdict: verdictKeys },
  destroy: [{ lab: 'text', receipt: receiptKeys }],
  snapshot: snapshotKeys,
  snapshots: [snapshotKeys],
  'snapshot-change': { lab: 'text', snapshot: 'text' },
  'data-load': loadedDataKeys,
  'data-save': dataFileKeys,
  cp: { lab: 'text', from: 'text', to: 'text' },
  forward: { node: 'text', port: 'number', address: 'text', lab: 'text' },
  forwards: { lab: 'text', forwards: [{ node: 'text', port: 'number', address: 'text' }] },
  log: { at: 'number', untimed: 'flag', node: 'text', file: 'text', level: 'text', text: 'text' },
  event: labEventKeys,
  packet: {
    number: 'number',
    micros: 'number',
    network: 'text',
    from: 'text',
    to: 'text',
    service: 'text',
    bytes: 'number',
    text: 'text',
  },
  actions: [actionKeys],
  do: runKeys,
  member: { lab: 'text', node: 'text' },
  trace: traceKeys,
  graph: graphKeys,
  'node-change': { lab: 'text', nodes: ['text'], action: 'text' },
  link: {
    lab: 'text',
    links: [
      {
        port: 'number',
        from: 'text',
        to: 'text',
        delayMs: 'number',
        loss: 'number',
        jitterMs: 'number',
        rateKbit: 'number',
      },
    ],
    faults: [labLinkKeys],
  },
  partition: { lab: 'text', title: 'text', startedAt: 'number', endedAt: 'number', faults: [labLinkKeys] },
  forecast: { lab: 'text', title: 'text', forecast: ['text'] },
  repair: repairOutcomeKeys,
  drill: drillKeys,
  prove: proofKeys,
  experiments: [experimentCardKeys],
  'experiment-preview': experimentPreviewKeys,
  experiment: experimentReportKeys,
  run: { lab: 'text', application: applicationKeys },
  reports: [experimentFiguresKeys],
  'recipe-new': { name: 'text', folder: 'text', files: ['text'] },
  'recipe-show': recipeReviewKeys,
  'recipe-add': { added: 'text', hash: 'text', replaces: 'text' },
  'recipe-test': testReportKeys,
  'recipe-cases': [{ id: 'text', title: 'text', quick: 'boolean' }],
  removed: { removed: 'text' },
  challenge: challengeKeys,
  challenges: [{ recipe: 'text', easy: 'number', medium: 'number', hard: 'number' }],
  walkthroughs: [walkthroughCardKeys],
  'walkthrough-start': { lab: 'text', step: 'text' },
  'walkthrough-run': {
    file: 'text',
    steps: [
      {
        step: 'text',
        commands: 'number',
        checks: 'number',
        seconds: 'number',
        faults: [{ line: 'number', message: 'text' }],
      },
    ],
  },
  'walkthrough-mistakes': { file: 'text', problems: [fileProblemKeys], warnings: [fileProblemKeys] },
  validate: validatedFileKeys,
  export: labFileKeys,
  apply: appliedFileKeys,
  script: { script: 'text' },
  files: [{ name: 'text', node: 'text', text: 'text', note: 'text', setting: 'text' }],
  doctor: diagnosisKeys,
  remote: remoteKeys,
  remotes: [remoteKeys],
  error: { error: failureKeys },
};

/**
 * Serialises a result as JSON with only its public keys. All JSON on stdout goes through this function.
 * @param indent the number of spaces to indent by; if omitted, the JSON is one line
 */
export function formatJsonOutput<Name extends OutputName>(
  name: Name,
  result: OutputSource<Name>,
  indent?: number,
): string {
  return JSON.stringify(toPublicJson<OutputSource<Name>, Json.Outputs[Name]>(outputKeys[name], result), null, indent);
}
