import * as v from 'valibot';
import { applicationRequest } from '../../model/application.ts';
import type { PcapChunk } from '../../model/capture.ts';
import { drillInput } from '../../model/drill.ts';
import {
  experimentSource,
  type ExperimentCard,
  type ExperimentPreview,
  type ExperimentReport,
} from '../../model/experiment.ts';
import { proofInput, type ProofPreview } from '../../model/proof.ts';
import type { ResultReport } from '../../model/result-report.ts';
import { resultKindSchema } from '../../model/result.ts';
import { labNameInput, runIdInput } from '../names.ts';

const offsetSchema = v.pipe(v.number(), v.integer(), v.minValue(0));

/** The calls for drills, experiments, proofs, Keep writing, and their results. */
export const trialCalls = {
  /** Returns a chunk of the pcap file of a stored capture. `id` is the capture's id in the topic `results`. */
  'result.file': v.strictObject({ id: v.string(), from: offsetSchema }),
  /** Breaks a node while a canary writes. The run's `drill` has the result. */
  'lab.drill': v.strictObject({ lab: v.string(), ...drillInput }),
  /** Repairs the node that a drill has broken, with the commands in the drill's `remedy`. */
  'drill.repair': runIdInput,
  /** The experiments that are part of Quorate. With `lab`, only those that fit it. */
  'experiment.list': v.strictObject({ lab: v.optional(v.string()) }),
  /** What an experiment would do in a lab, or its validation errors. Changes nothing. */
  'experiment.preview': v.strictObject({
    lab: v.string(),
    source: experimentSource,
    application: v.optional(applicationRequest),
  }),
  /**
   * Runs a schedule of faults while a client on every node writes. The run's `experiment` has the result. With `force`,
   * the scheduled actions may also erase data that these clients did not write. With `application`, the user's
   * application runs in a client node meanwhile.
   */
  'lab.experiment': v.strictObject({
    lab: v.string(),
    source: experimentSource,
    force: v.optional(v.boolean(), false),
    application: v.optional(applicationRequest),
  }),
  /** The whole report of an experiment, by its id in the topic `experiments`. */
  'experiment.report': v.strictObject({ id: v.string() }),
  /** The stored report of an entry of the topic `results`. Null if the entry has none. */
  'result.report': v.strictObject({ kind: resultKindSchema, id: v.pipe(v.string(), v.maxLength(200)) }),
  /** What `lab.prove` would do, or why it would be refused. Changes nothing. */
  'proof.preview': v.strictObject({ lab: v.string(), nodes: proofInput.nodes, force: proofInput.force }),
  /** Kills each node in turn while a client writes, and repairs the lab. The run's `proof` has the result. */
  'lab.prove': v.strictObject({ lab: v.string(), ...proofInput }),
  /** Switches Keep writing on. It stays on after the caller disconnects. The topic `writing` has its counts. */
  'writing.start': labNameInput,
  /**
   * Switches Keep writing off. Returns once its test rows are removed. If that fails, the topic `writing` gives the
   * reason.
   */
  'writing.stop': labNameInput,
} as const;

/** The results of {@link trialCalls}. */
export interface TrialOutputs {
  'result.file': PcapChunk;
  'lab.drill': { readonly runId: string };
  'drill.repair': { readonly runId: string };
  'experiment.list': readonly ExperimentCard[];
  'experiment.preview': ExperimentPreview;
  'lab.experiment': { readonly runId: string };
  'experiment.report': ExperimentReport;
  'result.report': ResultReport | null;
  'proof.preview': ProofPreview;
  'lab.prove': { readonly runId: string };
  'writing.start': void;
  'writing.stop': void;
}
