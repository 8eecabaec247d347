import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import jsonPatch, { type Operation } from 'fast-json-patch';
import { Document, isCollection, parse, visit } from 'yaml';
import type { FoundResources } from '../../electron/engines/found-resources.ts';
import type { Observations } from '../../electron/core/observers/observer.ts';
import type { JudgedMoment } from '../../electron/features/trials/recipe-test/moment.ts';
import type { LabRequest } from '../../shared/model/request.ts';
import { withStableIds } from './stable-ids.ts';

// A recording stores what was observed at each checkpoint (moment) of a trouble, so that tests can replay it without an
// engine. `test/fixtures/recordings/README.md` describes the format.

export const recordingsFolder = join(import.meta.dirname, '..', 'fixtures', 'recordings');

/** The time of every recorded moment. All other times are relative to it. */
export const recordedNow = 0;

type AsJson<T> = T extends ReadonlyMap<string, infer V> ? Record<string, V> : T extends ReadonlySet<infer V> ? V[] : T;

/** What the engine and the observers have reported at one moment. */
export type RecordedObservations = Pick<FoundResources, 'nodes' | 'networks'> & { readonly request: LabRequest } & {
  readonly [K in keyof Observations]: AsJson<Observations[K]>;
};

/**
 * The last writes of a client. Each entry of `history` is `SENT ENDED RESULT`, with times in milliseconds relative to
 * the moment.
 */
export interface RecordedWrites {
  readonly since: number;
  readonly pace: number;
  readonly history: readonly string[];
  readonly lastFailure: readonly string[];
}

type WithoutView<M> = M extends { kind: 'staged' }
  ? { readonly kind: 'staged'; readonly writes: RecordedWrites }
  : Omit<M, 'view'>;

export type RecordedMoment = WithoutView<JudgedMoment> & { readonly observed: RecordedObservations };

type Changes = Record<string, unknown>;

const recordingFile = (recipe: string, name: string) => join(recordingsFolder, recipe, `${name}.yaml`);
const read = (recipe: string, name: string): unknown => parse(readFileSync(recordingFile(recipe, name), 'utf8'));

export const hasRecording = (recipe: string, trouble: string): boolean => existsSync(recordingFile(recipe, trouble));

const bases = new Map<string, RecordedObservations>();

function readBase(recipe: string): RecordedObservations {
  const base = bases.get(recipe) ?? (read(recipe, '_base') as RecordedObservations);
  bases.set(recipe, base);
  return base;
}

/**
 * Reads a trouble's recording, and reconstructs each moment by applying its JSON Patch to the previous one, starting
 * from the recipe's `_base.yaml`.
 * @throws an error that names the file, if it or its base is damaged
 */
export function readRecording(recipe: string, trouble: string): readonly RecordedMoment[] {
  try {
    return readMoments(recipe, trouble);
  } catch (error) {
    const [cause] = String(error).split('\n');
    throw new Error(
      `${recordingFile(recipe, trouble)} or its _base.yaml cannot be read: ${cause}\n${describeRecordingRenewal(recipe)}`,
      {
        cause: error,
      },
    );
  }
}

/** Returns the advice for a recording that is damaged or incomplete. */
export const describeRecordingRenewal = (recipe: string): string =>
  `Restore it from git, or delete it and run \`npm run record -- --missing ${recipe}\`.`;

function readMoments(recipe: string, trouble: string): readonly RecordedMoment[] {
  let observed = readBase(recipe);
  return (read(recipe, trouble) as (WithoutView<JudgedMoment> & { changes: Changes })[]).map(
    ({ changes, ...moment }) => {
      const operations = Object.entries(changes).map(([key, value]) => {
        const [op, path] = key.split(/ (.*)/);
        return { op, path, value } as Operation;
      });
      observed = jsonPatch.applyPatch(observed, operations, true, false).newDocument;
      return { ...moment, observed };
    },
  );
}

/**
 * Writes a trouble's recording, with each moment as a JSON Patch against the previous one. If the recipe has no
 * `_base.yaml`, the first moment becomes its base.
 */
export function writeRecording(recipe: string, trouble: string, witnessed: readonly RecordedMoment[]): void {
  const moments = withStableIds(witnessed);
  if (!hasRecording(recipe, '_base')) write(recordingFile(recipe, '_base'), moments[0]?.observed);
  const entries = moments.map(({ observed, ...moment }, index) => {
    const operations = jsonPatch.compare(moments[index - 1]?.observed ?? readBase(recipe), observed);
    const changes = operations.map((one) => [`${one.op} ${one.path}`, 'value' in one ? (one.value as unknown) : null]);
    return { ...moment, changes: Object.fromEntries(changes) as Changes };
  });
  write(recordingFile(recipe, trouble), entries);
}

/** Returns how the kill of a moment has ended, or null for any other moment. */
function getKillOutcome(moment: RecordedMoment): string | null {
  if (moment.kind === 'before kill') return `before ${moment.hasSurvived}`;
  return moment.kind === 'after kill' ? `after ${moment.writes !== 'stop'}` : null;
}

/** Completes the moments of a run that has skipped slow kills with those kills from the earlier recording. */
export function withSkippedKills(
  moments: readonly RecordedMoment[],
  earlier: readonly RecordedMoment[],
): readonly RecordedMoment[] {
  const seenOutcomes = new Set([null, ...moments.map(getKillOutcome)]);
  return [...withStableIds(moments), ...earlier.filter((moment) => !seenOutcomes.has(getKillOutcome(moment)))];
}

function write(path: string, content: unknown): void {
  const document = new Document(content, { aliasDuplicateObjects: false });
  visit(document, {
    Pair: (_, { key, value }) => {
      if (isCollection(value)) value.flow = String(key) === 'history' || JSON.stringify(value).length < 100;
    },
  });
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, document.toString({ lineWidth: 0, flowCollectionPadding: false }));
}
