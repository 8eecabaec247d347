import type { JsonKey, JsonType } from './json-type.ts';
import { code, linkTo, page, prose, table } from './markdown.ts';

const intro = [
  '`quorate inspect LAB --json` prints one object. Later versions can add keys, but keep those that are released. A key with `?` can be missing. Texts for people, such as `message`, can change.',
  "```sh\nquorate inspect demo --json | jq -r .verdict.text\nquorate inspect demo --json | jq -r '.databases[].replicas[] | select(.answers and .leads) | .node'\n```",
  'An object with `answers: false` has no current values, only those that this process saw earlier. Each `quorate inspect` is a new process, so for a node that was already killed or paused, keys such as `role` and `leads` are null. The [checks of walkthroughs](conditions.md) use many of these keys.',
];

/** A table for each kind of object. One that occurs in several places is described at the shortest path. @throws if a key has no comment */
export function inspectPage(top: JsonType): string {
  const paths = new Map<readonly JsonKey[], string>();
  const comments = new Map<readonly JsonKey[], string>();
  const queue = [{ type: top, path: '' }];
  for (const { type, path } of queue) {
    const { keys, comment } = type.items ?? type;
    if (keys === undefined || paths.has(keys)) continue;
    const own = type.items === undefined ? path : `${path}[]`;
    paths.set(keys, own);
    comments.set(keys, comment);
    queue.push(...keys.map((key) => ({ type: key.type, path: own === '' ? key.name : `${own}.${key.name}` })));
  }
  const sections = [...paths].toSorted(([, a], [, b]) => (a < b ? -1 : 1));

  const typeText = ({ plain, items, values, keys }: JsonType): string =>
    [
      ...(items === undefined ? [] : [`list of ${typeText(items)}`]),
      ...(values === undefined ? [] : [`object with any keys: ${typeText(values)}`]),
      ...(keys === undefined ? [] : [linkTo(paths.get(keys) ?? '', 'object')]),
      ...plain.filter((one) => one !== 'null').map((one) => (/^(string|number|boolean)$/.test(one) ? one : code(one))),
      ...plain.filter((one) => one === 'null'),
    ]
      .join(', ')
      .replace(/^list of \[?(object|string|number)/, '$&s');
  const meaningOf = ({ comment, type }: JsonKey) => comment || (type.items ?? type).comment;

  const bare = [...paths].flatMap(([keys, path]) =>
    keys.filter((key) => meaningOf(key) === '').map(({ name }) => `${path}.${name}`),
  );
  if (bare.length > 0) throw new Error(`Users look these keys up, so their types need a comment:\n${bare.join('\n')}`);
  return page('The JSON of `quorate inspect`', [
    ...intro,
    ...sections.flatMap(([keys, path]) => [
      `## ${path === '' ? 'Top level' : code(path)}`,
      path === '' ? '' : prose(comments.get(keys) ?? ''),
      table(
        ['key', 'type', 'meaning'],
        keys
          .toSorted((a, b) => a.name.localeCompare(b.name))
          .map((key) => [
            `${code(key.name)}${key.isOptional ? '?' : ''}`,
            path === 'warnings[]' && key.name === 'code' ? '[a warning code](warnings.md)' : typeText(key.type),
            prose(meaningOf(key)),
          ]),
      ),
    ]),
  ]);
}
