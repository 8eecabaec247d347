import { expect, it } from 'vitest';
import { formatJsonOutput, type OutputName } from '../../electron/cli/json/outputs.ts';
import { readPublicTypes, type JsonType } from '../reference/json-type.ts';
import { convertPublicJsonToModel } from './as-model.ts';
import { readAllReleaseRecordings, readReleaseRecording, releases, type RecordedCommandOutput } from './recordings.ts';

/**
 * Most outputs need real nodes, so they are compared with the public types, and sent through today's keys.
 * `stored-labs.test.ts` runs the commands that need none, and the recipe tests in `test/engine/` compare `inspect` of
 * real labs.
 */
const outputs = readPublicTypes('Outputs').Outputs.keys ?? [];
const typeOf = (output: string) => outputs.find(({ name }) => name === output)?.type;

/** The commands of each output, apart from the one with its name. */
const commands: Partial<Record<OutputName, readonly string[]>> = {
  event: ['deploy', 'events', 'finish'],
  log: ['logs'],
  packet: ['capture'],
  recipe: ['recipes NAME'],
  snapshot: ['snapshot take'],
  snapshots: ['snapshot list'],
  'snapshot-change': ['snapshot restore', 'snapshot remove'],
  actions: ['do'],
  do: ['do ACTION'],
  member: ['member add', 'member remove', 'member replace'],
  'node-change': ['kill', 'cut', 'restore', 'pause', 'resume', 'disk'],
  partition: ['heal'],
  forecast: ['partition --forecast'],
  experiments: ['experiment'],
  'experiment-preview': ['experiment --dry-run'],
  experiment: ['experiment NAME', 'experiment --seed', 'run --during'],
  reports: ['report'],
  'recipe-cases': ['recipe test --list'],
  removed: ['recipe remove'],
  walkthroughs: ['walkthrough list'],
  validate: ['walkthrough validate'],
  challenges: ['challenge'],
  challenge: ['challenge RECIPE', 'challenge check', 'challenge hint', 'challenge give-up'],
  remotes: ['remote list'],
};

/** Each document or line that a command printed, with the name of its output. */
function documentsOf({ command, after, output }: RecordedCommandOutput): {
  name: OutputName;
  documents: readonly unknown[];
} {
  const listed = Object.entries(commands).find(([, all]) => all.includes(command))?.[0];
  const name = after === 'mistake' ? 'walkthrough-mistakes' : ((listed ?? command.replace(' ', '-')) as OutputName);
  return { name, documents: ['event', 'log', 'packet'].includes(name) ? (output as unknown[]) : [output] };
}

/** The paths in a value that the type does not allow. */
function misfits(value: unknown, type: JsonType | undefined, path: string): string[] {
  if (type === undefined) return [path];
  if (Array.isArray(value))
    return type.items === undefined ? [path] : value.flatMap((item) => misfits(item, type.items, `${path}[]`));
  if (typeof value !== 'object' || value === null)
    return type.plain.includes(typeof value) || type.plain.includes(JSON.stringify(value)) ? [] : [path];
  if ((type.keys ?? type.values) === undefined) return [path];
  return Object.entries(value).flatMap(([key, part]) =>
    misfits(part, type.keys?.find(({ name }) => name === key)?.type ?? type.values, `${path}.${key}`),
  );
}

it.each(readAllReleaseRecordings<RecordedCommandOutput>('printed'))(
  'prints what $command printed for $recipe in $release',
  (printed) => {
    const { name, documents } = documentsOf(printed);
    for (const document of documents) {
      expect(misfits(document, typeOf(name), '')).toEqual([]);
      expect(JSON.parse(formatJsonOutput(name, convertPublicJsonToModel(document) as never))).toEqual(document);
    }
  },
);

it('would notice a key that is gone, another type, and a word that is gone', () => {
  const output = { gone: null, name: 1, nodes: [{ state: 'asleep', cut: true }] };
  expect(misfits(output, typeOf('inspect'), '')).toEqual(['.gone', '.name', '.nodes[].state']);
});

/** @param path e.g. `.nodes[].state`, `.config.*` */
const typeAt = (top: JsonType | undefined, path: string) =>
  (path.match(/\[]|\.[^.[]+/g) ?? []).reduce((type, part) => {
    if (part === '[]') return type?.items;
    return part === '.*' ? type?.values : type?.keys?.find(({ name }) => `.${name}` === part)?.type;
  }, top);

const releasedKeys = releases.slice(2).flatMap((release) =>
  readReleaseRecording<{ output: string; keys: Record<string, string> }>(release, 'keys').map((line) => ({
    release,
    ...line,
  })),
);

it.each(releasedKeys)(
  'has every key that $output could have in $release, with its types and words',
  ({ output, keys }) => {
    const gone = Object.entries(keys).filter(([path, released]) => {
      const now = typeAt(typeOf(output), path)?.plain ?? [];
      return released.split('|').some((one) => !now.includes(one.replaceAll("'", '"')));
    });
    expect(gone).toEqual([]);
  },
);
