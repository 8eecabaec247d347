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
import type { KernelCheck, LabLink, LinkInput, LinksChanged } from '../../../shared/model/link.ts';
import type { LogLine } from '../../../shared/model/logs.ts';
import type { ProofView } from '../../../shared/model/proof.ts';
import type { FolderProblem, RecipeReview } from '../../../shared/model/recipe-folder.ts';
import type { ActionInfo, ImageState, LabDocument } from '../../../shared/model/recipe.ts';
import type { LabFileContent } from '../../../shared/model/lab-file.ts';
import type { RemovalReceipt, RunView } from '../../../shared/model/run.ts';
import type { Snapshot } from '../../../shared/model/snapshot.ts';
import type { PacketTrace } from '../../../shared/network/trace.ts';
import type { RecipeCard } from '../../../shared/model/recipe-card.ts';
import type { ValidationProblem, WalkthroughCard } from '../../../shared/walkthrough/walkthrough.ts';
import type { ApplicationReport } from '../../../shared/model/application.ts';
import type { EngineHealth, EngineTargetInfo, NodeCheck } from '../../../shared/model/engine.ts';
import type { LabSummary } from '../../../shared/model/lab.ts';
import type { RemovedImage, StoredImage } from '../../../shared/model/stored-image.ts';
import type { NetworkGraph } from '../../../shared/network/graph-text.ts';
import type { LogicalNetwork } from '../../../shared/network/network.ts';
import type { VerdictSummary } from '../../../shared/verdict/summary.ts';
import type * as Json from '../../../shared/public/index.ts';
import type { LabFileDiff } from '../../core/requests/lab-changes.ts';
import type { TestReport } from '../../features/trials/recipe-test/report.ts';
import type { HeadlineWithRepairs, NumberedRepair } from '../labs/headline.ts';
import type { LabInspection } from '../labs/inspection.ts';

/**
 * The internal type behind each `--json` output that has one. Commands build the other outputs directly in their public
 * form.
 */
export interface InternalTypeByOutput {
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

/** A lab in `quorate list`: its summary, plus the headline (`verdict`), which requires querying its nodes. */
type ListedLab = LabSummary & { readonly verdict: VerdictSummary };

/** The result of `quorate repair`. It has no headline if the repair has removed the lab. */
interface RepairOutcome extends Partial<HeadlineWithRepairs> {
  readonly lab: string;
  readonly repair: NumberedRepair | null;
  readonly healthy: boolean;
  readonly repairs: readonly NumberedRepair[];
}

/** The result of validating a file or a recipe folder. `problems` are errors, as opposed to `warnings`. */
type ValidatedFile = Pick<Json.CheckedFile, 'file' | 'kind' | 'notes'> &
  Readonly<Record<'problems' | 'warnings', readonly (ValidationProblem | FolderProblem)[]>>;

/**
 * The differences between a lab file and its lab. `otherVersion` is set if they use different versions of the recipe.
 */
type AppliedFile = LabFileDiff & { readonly lab: string; readonly otherVersion: string | undefined };

/** The graph of a lab's OVN network, together with the logical network from which it was drawn. */
type DrawnNetwork = NetworkGraph & { readonly network: LogicalNetwork };

/** The report of `quorate recipe test`, with the name and version hash of the tested recipe. */
type TestedRecipe = TestReport & { readonly recipe: string; readonly hash: string };

/**
 * The findings of `quorate doctor` about the engine, its images and snapshots, and the preflight check of each engine
 * target (`place`).
 */
interface DoctorFindings {
  readonly engine: EngineHealth;
  readonly images: readonly { readonly recipe: string; readonly image: ImageState }[];
  readonly oldImages: readonly StoredImage[];
  readonly imageBytes: number | null;
  readonly snapshots: readonly Snapshot[];
  readonly kernels: readonly TargetPreflight[];
  /** All engine targets. */
  readonly places?: readonly EngineTargetInfo[];
  /** With `--clean`: the old images that Quorate has tried to remove. */
  readonly removed?: readonly RemovedImage[];
  /** With `--clean`: the disk space that the removal has freed. */
  readonly freedBytes?: number | null;
  /** With `--clean`: the labs that Quorate has forgotten, because their engine no longer exists. */
  readonly forgotten?: readonly string[];
}

/** The preflight check of one engine target, as `quorate doctor` reports it. */
export interface TargetPreflight {
  /** The name of the engine target (`EngineTargetInfo.name`). */
  readonly place: string;
  /** What was tried for nodes, or null if nothing was. */
  readonly nodeChecks: readonly NodeCheck[] | null;
  /** What was tried for link faults and captures, or null if nothing was. */
  readonly checks: readonly KernelCheck[] | null;
  readonly whyNotRun?: string;
  /** The target's health with this result. */
  readonly health: EngineHealth;
}
