import * as v from 'valibot';
import { storedCapture } from './capture.ts';
import { storedChallenge } from './challenge.ts';
import { storedDrill } from './drill.ts';
import { storedExperiment } from './experiment.ts';
import { storedIncident } from './incident.ts';
import type { Millis } from './observed.ts';
import { storedProof } from './proof.ts';
import type { RunView } from './run.ts';
import { storedWriting } from './writing.ts';

/** How many results of each kind are stored. The oldest are removed first. */
export const maxResults = 60;

const schemas = {
  drill: storedDrill,
  proof: storedProof,
  experiment: storedExperiment,
  writing: storedWriting,
  incident: storedIncident,
  capture: storedCapture,
  challenge: storedChallenge,
} as const;

export type ResultKind = keyof typeof schemas;
export const resultKindSchema = v.picklist(Object.keys(schemas) as ResultKind[]);

/** The summary figures of a result, which lists and comparisons use. */
export type ResultFigures<K extends ResultKind> = v.InferOutput<(typeof schemas)[K]>;

const createTimeBasedIdBuilder =
  (kind: ResultKind) =>
  ({ lab, at }: { readonly lab: string; readonly at: Millis }) =>
    `${kind}-${lab}-${at.toString(36)}`;

/**
 * For each kind of result: the schema of its figures, and how its id is built. All results are stored as lines of one
 * file, and a line's kind is that of the schema that accepts it. No line may therefore fit two schemas.
 */
export const resultKinds: {
  readonly [K in ResultKind]: {
    readonly schema: v.GenericSchema<unknown, ResultFigures<K>> & { readonly entries: v.ObjectEntries };
    readonly buildId: (figures: ResultFigures<K>) => string;
  };
} = {
  drill: { schema: schemas.drill, buildId: createTimeBasedIdBuilder('drill') },
  proof: { schema: schemas.proof, buildId: createTimeBasedIdBuilder('proof') },
  experiment: { schema: schemas.experiment, buildId: ({ id }) => id },
  writing: { schema: schemas.writing, buildId: createTimeBasedIdBuilder('writing') },
  incident: { schema: schemas.incident, buildId: createTimeBasedIdBuilder('incident') },
  capture: { schema: schemas.capture, buildId: createTimeBasedIdBuilder('capture') },
  challenge: { schema: schemas.challenge, buildId: createTimeBasedIdBuilder('challenge') },
};

/** The kinds of results that are produced by runs. */
export const trialKinds = ['drill', 'proof', 'experiment'] as const;
export type TrialKind = (typeof trialKinds)[number];

/** Why a run ended early. */
export interface RunEarlyEnd {
  /** `interrupted`: its process was killed. */
  readonly how: 'failed' | 'cancelled' | 'interrupted';
  /** The run's title, e.g. `Drill: kill node-1`. */
  readonly title: string;
  /** The message of its error. */
  readonly cause: string | null;
}

interface ResultHeader {
  readonly id: string;
  readonly lab: string;
  readonly at: Millis;
  /** Set if the result belongs to a lab that has since been replaced by another of the same name. */
  readonly ofEarlierLab?: true;
}

/** A result that has figures, as a union over the kinds `K`. `stop` is set if its run ended early. */
export type ResultWithFigures<K extends ResultKind = ResultKind> = {
  [Kind in K]: ResultHeader & {
    readonly kind: Kind;
    readonly figures: ResultFigures<Kind>;
    readonly stop?: RunEarlyEnd;
  };
}[K];

/**
 * An entry of the topic `results`. A trial that ended early may have no figures. The entry's lab may not exist any
 * more.
 */
export type ResultEntry =
  | ResultWithFigures
  | (ResultHeader & { readonly kind: TrialKind; readonly figures: null; readonly stop: RunEarlyEnd });

/**
 * Returns the kind and id of the result that a run produces. Null if the run is not a drill, proof or experiment.
 *
 * The id of a drill or proof is built from its timestamp. Until it has one, the run's id is used.
 */
export function getRunResultRef(run: RunView): { readonly kind: TrialKind; readonly id: string } | null {
  const { lab, drill, proof, experiment } = run;
  const buildId = (kind: TrialKind, at: Millis | null | undefined) =>
    at == null ? run.id : createTimeBasedIdBuilder(kind)({ lab, at });
  if (drill !== undefined) return { kind: 'drill', id: buildId('drill', drill.at) };
  if (proof !== undefined) return { kind: 'proof', id: buildId('proof', proof.at) };
  return experiment === undefined ? null : { kind: 'experiment', id: experiment.id };
}
