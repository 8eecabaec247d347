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

/** How many results of each kind are kept. The oldest are removed first. */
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
export const resultKind = v.picklist(Object.keys(schemas) as ResultKind[]);

/** What lists and comparisons know of a result. */
export type Figures<K extends ResultKind> = v.InferOutput<(typeof schemas)[K]>;

const idAt =
  (kind: ResultKind) =>
  ({ lab, at }: { readonly lab: string; readonly at: Millis }) =>
    `${kind}-${lab}-${at.toString(36)}`;

/** The kinds of results. All are lines of one file, so a line of one kind has to fail the schemas of the others. */
export const resultKinds: {
  readonly [K in ResultKind]: {
    readonly schema: v.GenericSchema<unknown, Figures<K>> & { readonly entries: v.ObjectEntries };
    readonly idOf: (figures: Figures<K>) => string;
  };
} = {
  drill: { schema: schemas.drill, idOf: idAt('drill') },
  proof: { schema: schemas.proof, idOf: idAt('proof') },
  experiment: { schema: schemas.experiment, idOf: ({ id }) => id },
  writing: { schema: schemas.writing, idOf: idAt('writing') },
  incident: { schema: schemas.incident, idOf: idAt('incident') },
  capture: { schema: schemas.capture, idOf: idAt('capture') },
  challenge: { schema: schemas.challenge, idOf: idAt('challenge') },
};

/** The kinds of results that runs have. */
export const trialKinds = ['drill', 'proof', 'experiment'] as const;
export type TrialKind = (typeof trialKinds)[number];

/** Why a run did not reach its end. */
export interface Stop {
  /** `interrupted`: its process was killed. */
  readonly how: 'failed' | 'cancelled' | 'interrupted';
  /** Of the run, e.g. `Drill: kill node-1`. */
  readonly title: string;
  /** The message of its error. */
  readonly cause: string | null;
}

interface Listed {
  readonly id: string;
  readonly lab: string;
  readonly at: Millis;
  /** Another lab with this name was deployed since. */
  readonly ofEarlierLab?: true;
}

/** A result that has an answer. With `stop`, its run has ended early nevertheless. */
export type Answered<K extends ResultKind = ResultKind> = {
  [One in K]: Listed & { readonly kind: One; readonly figures: Figures<One>; readonly stop?: Stop };
}[K];

/** An entry of the topic `results`. Its lab may not exist any more. */
export type Result = Answered | (Listed & { readonly kind: TrialKind; readonly figures: null; readonly stop: Stop });

/**
 * The result that a run leaves. Its id can change until the first fault. Null if it is no drill, proof or experiment.
 */
export function resultOfRun(run: RunView): { readonly kind: TrialKind; readonly id: string } | null {
  const { lab, drill, proof, experiment } = run;
  const idOf = (kind: TrialKind, at: Millis | null | undefined) => (at == null ? run.id : idAt(kind)({ lab, at }));
  if (drill !== undefined) return { kind: 'drill', id: idOf('drill', drill.at) };
  if (proof !== undefined) return { kind: 'proof', id: idOf('proof', proof.at) };
  return experiment === undefined ? null : { kind: 'experiment', id: experiment.id };
}
