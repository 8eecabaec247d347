import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import jsonPatch, { type Operation } from 'fast-json-patch';
import { Document, isCollection, parse, visit } from 'yaml';
import type { Found } from '../../electron/engines/found.ts';
import type { Observations } from '../../electron/core/observers/observer.ts';
import type { Moment } from '../../electron/features/trials/recipe-test/moment.ts';
import type { LabRequest } from '../../shared/model/request.ts';
import { withStableIds } from './stable-ids.ts';

// `test/fixtures/recordings/README.md` describes the format.

export const recordingsFolder = join(import.meta.dirname, '..', 'fixtures', 'recordings');

/** The time of every recorded moment. All other times are relative to it. */
export const recordedNow = 0;

type AsJson<T> = T extends ReadonlyMap<string, infer V> ? Record<string, V> : T extends ReadonlySet<infer V> ? V[] : T;

/** What the engine and the observers have reported at one moment. */
export type Observed = Pick<Found, 'nodes' | 'networks'> & { readonly request: LabRequest } & {
  readonly [K in keyof Observations]: AsJson<Observations[K]>;
};

/** The last writes of a client, each as `SENT ENDED RESULT`. */
export interface RecordedWrites {
  readonly since: number;
  readonly pace: number;
  readonly history: readonly string[];
  readonly lastFailure: readonly string[];
}

type WithoutView<M> = M extends { is: 'staged' }
  ? { readonly is: 'staged'; readonly writes: RecordedWrites }
  : Omit<M, 'view'>;

export type RecordedMoment = WithoutView<Moment> & { readonly observed: Observed };

type Changes = Record<string, unknown>;

const pathOf = (recipe: string, name: string) => join(recordingsFolder, recipe, `${name}.yaml`);
const read = (recipe: string, name: string): unknown => parse(readFileSync(pathOf(recipe, name), 'utf8'));

export const hasRecording = (recipe: string, trouble: string): boolean => existsSync(pathOf(recipe, trouble));

const bases = new Map<string, Observed>();

function baseOf(recipe: string): Observed {
  const base = bases.get(recipe) ?? (read(recipe, '_base') as Observed);
  bases.set(recipe, base);
  return base;
}

/** @throws an error that names the file, if it or its base is damaged */
export function readRecording(recipe: string, trouble: string): readonly RecordedMoment[] {
  try {
    return readMoments(recipe, trouble);
  } catch (error) {
    const [cause] = String(error).split('\n');
    throw new Error(`${pathOf(recipe, trouble)} or its _base.yaml cannot be read: ${cause}\n${howToRenew(recipe)}`, {
      cause: error,
    });
  }
}

/** The advice for a recording that is damaged or incomplete. */
export const howToRenew = (recipe: string): string =>
  `Restore it from git, or delete it and run \`npm run record -- --missing ${recipe}\`.`;

function readMoments(recipe: string, trouble: string): readonly RecordedMoment[] {
  let observed = baseOf(recipe);
  return (read(recipe, trouble) as (WithoutView<Moment> & { changes: Changes })[]).map(({ changes, ...moment }) => {
    const operations = Object.entries(changes).map(([key, value]) => {
      const [op, path] = key.split(/ (.*)/);
      return { op, path, value } as Operation;
    });
    observed = jsonPatch.applyPatch(observed, operations, true, false).newDocument;
    return { ...moment, observed };
  });
}

export function writeRecording(recipe: string, trouble: string, witnessed: readonly RecordedMoment[]): void {
  const moments = withStableIds(witnessed);
  if (!hasRecording(recipe, '_base')) write(pathOf(recipe, '_base'), moments[0]?.observed);
  const entries = moments.map(({ observed, ...moment }, at) => {
    const operations = jsonPatch.compare(moments[at - 1]?.observed ?? baseOf(recipe), observed);
    const changes = operations.map((one) => [`${one.op} ${one.path}`, 'value' in one ? (one.value as unknown) : null]);
    return { ...moment, changes: Object.fromEntries(changes) as Changes };
  });
  write(pathOf(recipe, trouble), entries);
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
