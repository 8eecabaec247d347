import type { Application } from './application.ts';
import type { Drill } from './drill.ts';
import type { Failure } from './error.ts';
import type { ExperimentCard, ExperimentFigures, ExperimentPreview, ExperimentReport } from './experiment.ts';
import type { Challenge } from './challenge.ts';
import type { CheckedFile, LabChanges, LabFile, StepReport, WalkthroughCard } from './files.ts';
import type { Graph } from './graph.ts';
import type { Inspection, LabSummary, RepairResult, Verdict } from './inspection.ts';
import type { RequestedLink, LabLink, LinksChanged } from './link.ts';
import type { Diagnosis, Remote } from './machine.ts';
import type { Proof } from './proof.ts';
import type { Action, LabDocument, Recipe } from './recipe.ts';
import type { RecipeReview, TestReport } from './recipe-folder.ts';
import type { DataFile, LoadedData } from './data.ts';
import type { Receipt, Run } from './run.ts';
import type { Snapshot } from './snapshot.ts';
import type { LabEvent, LogLine, Packet } from './streams.ts';
import type { Trace } from './trace.ts';

/**
 * Everything that commands print with `--json`. Later versions can add keys, but keep those that are released, with
 * their types and values. The comments in this folder are the text of `docs/reference/inspect.md` and
 * `docs/reference/json.md`.
 */
export interface Outputs {
  /** `quorate inspect`. */
  readonly inspect: Inspection;
  /** `quorate list`. */
  readonly list: readonly LabSummary[];
  /** `quorate recipes`. */
  readonly recipes: readonly Recipe[];
  /** `quorate recipes NAME`. */
  readonly recipe: Recipe;
  /** `quorate wait`. `verdict` is missing if the condition is a command. */
  readonly wait: { readonly lab: string; readonly for: string; readonly seconds: number; readonly verdict?: Verdict };
  /** `quorate destroy`. */
  readonly destroy: readonly { readonly lab: string; readonly receipt: Receipt | null }[];
  /** `quorate snapshot take`. */
  readonly snapshot: Snapshot;
  /** `quorate snapshot list`. */
  readonly snapshots: readonly Snapshot[];
  /** `quorate snapshot restore` and `quorate snapshot remove`. */
  readonly 'snapshot-change': { readonly lab: string; readonly snapshot: string };
  /** `quorate data load`. */
  readonly 'data-load': LoadedData;
  /** `quorate data save`. */
  readonly 'data-save': DataFile;
  /** `quorate cp`. */
  readonly cp: { readonly lab: string; readonly from: string; readonly to: string };
  /** `quorate forward` of one port, on one line. */
  readonly forward: Forward & { readonly lab: string };
  /** `quorate forward` of several nodes or ports, on one line. */
  readonly forwards: { readonly lab: string; readonly forwards: readonly Forward[] };
  /** Each line of `quorate logs`. */
  readonly log: LogLine;
  /** Each line of `quorate events`, `quorate deploy` and `quorate finish`. */
  readonly event: LabEvent;
  /** Each line of `quorate capture`. */
  readonly packet: Packet;
  /** `quorate do LAB`. */
  readonly actions: readonly Action[];
  /** `quorate do LAB ACTION`. */
  readonly do: Run;
  /** `quorate member add`, `remove` and `replace`. */
  readonly member: { readonly lab: string; readonly node: string };
  /** `quorate trace`. */
  readonly trace: Trace;
  /** `quorate graph`. */
  readonly graph: Graph;
  /**
   * `quorate kill`, `stop`, `start`, `restart`, `pause`, `resume`, `cut`, `disk` and `reconnect`. For `reconnect`,
   * `action` is `restore`.
   */
  readonly 'node-change': {
    readonly lab: string;
    readonly nodes: readonly string[];
    readonly action: 'kill' | 'stop' | 'start' | 'restart' | 'pause' | 'resume' | 'cut' | 'restore' | 'disk' | 'wipe';
  };
  /**
   * `quorate link`. `links` are the requested changes, and `faults` are all link faults that the lab has afterwards.
   */
  readonly link: {
    readonly lab: string;
    readonly links: readonly RequestedLink[];
    readonly faults: readonly LabLink[];
  };
  /** `quorate partition` and `quorate heal`. */
  readonly partition: LinksChanged;
  /** `quorate link` and `quorate partition` with `--forecast`. The sentences have no full stop. */
  readonly forecast: { readonly lab: string; readonly title: string; readonly forecast: readonly string[] };
  /** `quorate repair`. */
  readonly repair: RepairResult;
  /** `quorate drill`. */
  readonly drill: Drill;
  /** `quorate prove`. */
  readonly prove: Proof;
  /** `quorate experiment` without an experiment. */
  readonly experiments: readonly ExperimentCard[];
  /** `quorate experiment` with `--dry-run`, or if its file has errors. */
  readonly 'experiment-preview': ExperimentPreview;
  /** `quorate experiment`, `quorate run` with `--during`, and `quorate report` with one id. */
  readonly experiment: ExperimentReport;
  /** `quorate run` without `--during`. */
  readonly run: { readonly lab: string; readonly application: Application };
  /** `quorate report` without an id, or with several. */
  readonly reports: readonly ExperimentFigures[];
  /** `quorate recipe new`. `folder` is absolute. */
  readonly 'recipe-new': { readonly name: string; readonly folder: string; readonly files: readonly string[] };
  /** `quorate recipe show`. */
  readonly 'recipe-show': RecipeReview;
  /**
   * `quorate recipe add`. `added` is the recipe's name, `hash` the SHA-256 of its files, and `replaces` the hash of the
   * version that was installed before.
   */
  readonly 'recipe-add': { readonly added: string; readonly hash: string; readonly replaces?: string };
  /** `quorate recipe test`. */
  readonly 'recipe-test': TestReport;
  /** `quorate recipe test --list`. */
  readonly 'recipe-cases': readonly { readonly id: string; readonly title: string; readonly quick: boolean }[];
  /** `quorate recipe remove` and `quorate remote remove`. */
  readonly removed: { readonly removed: string };
  /** `quorate challenge`, and its `check`, `hint` and `give-up`. */
  readonly challenge: Challenge;
  /** `quorate challenge` without a recipe: the number of challenges of each recipe, by difficulty. */
  readonly challenges: readonly {
    readonly recipe: string;
    readonly easy: number;
    readonly medium: number;
    readonly hard: number;
  }[];
  /** `quorate walkthrough list`. */
  readonly walkthroughs: readonly WalkthroughCard[];
  /** `quorate walkthrough start`. `step` is the title of the step that is shown. */
  readonly 'walkthrough-start': { readonly lab: string; readonly step: string | null };
  /** `quorate walkthrough run`. */
  readonly 'walkthrough-run': { readonly file: string; readonly steps: readonly StepReport[] };
  /** `quorate walkthrough run` if the file has errors. */
  readonly 'walkthrough-mistakes': Pick<CheckedFile, 'file' | 'problems' | 'warnings'>;
  /** `quorate validate` and `quorate walkthrough validate`. */
  readonly validate: CheckedFile;
  /** `quorate export`. */
  readonly export: LabFile;
  /** `quorate apply`. */
  readonly apply: LabChanges;
  /** `quorate script`. */
  readonly script: { readonly script: string };
  /** `quorate files`. */
  readonly files: readonly LabDocument[];
  /** `quorate doctor`. */
  readonly doctor: Diagnosis;
  /** `quorate remote add`. */
  readonly remote: Remote;
  /** `quorate remote list`. */
  readonly remotes: readonly Remote[];
  /** A command that fails before it has printed anything, on one line. */
  readonly error: { readonly error: Failure };
}

/** A port of a node that is reachable on this computer. */
export interface Forward {
  /** The name of a node, or a role. For a role, the port is forwarded to whichever node has it. */
  readonly node: string;
  /** The port in the node. */
  readonly port: number;
  /** The address on this computer, e.g. `127.0.0.1:6641`. */
  readonly address: string;
}
