import { expect, it } from 'vitest';
import { toSortedProblems } from '../../lib/files/validation-errors.ts';
import { recipes } from '../../products/index.ts';
import { checkLabFile, readLabFile } from './lab-file.ts';

/** Place, message and fix of each mistake. */
const mistakes = (text: string) =>
  toSortedProblems(readLabFile(text).errors).map(
    ({ line, column, message, fix = '' }) => `${line}:${column}: ${message} ${fix}`,
  );

it('reads all options of deploy, with comments and quotes', () => {
  const text = `# five nodes
recipe: microovn
name: "my-lab" # mine
nodes: 5
memoryMiB: 512
settings: { demo: true, electionTimer: 2000, tls: 'on' }
`;
  expect(readLabFile(text).input).toEqual({
    recipe: 'microovn',
    name: 'my-lab',
    nodes: 5,
    memoryMiB: 512,
    settings: { demo: true, electionTimer: 2000, tls: 'on' },
  });
  expect(readLabFile('recipe: ovn-raft').input).toEqual({ recipe: 'ovn-raft' });
});

it('reads "on" as the engine at the top, and as a node under "then"', () => {
  expect(readLabFile('recipe: lxd\non: podman\nthen:\n  - { do: evacuate, on: node-2 }\n').input).toEqual({
    recipe: 'lxd',
    on: 'podman',
    then: [{ do: 'evacuate', on: 'node-2' }],
  });
  expect(mistakes('recipe: lxd\non: [docker, podman]\n')).toEqual([expect.stringMatching(/^2:5: /)]);
});

it('reads the actions under "then"', () => {
  const text = `recipe: lxd
then:
  - do: max-voters
    with: { value: 5 }
  - { do: evacuate, on: node-2 }
`;
  expect(readLabFile(text).input?.then).toEqual([
    { do: 'max-voters', with: { value: 5 } },
    { do: 'evacuate', on: 'node-2' },
  ]);
});

it('reads __proto__ as an ordinary setting', () => {
  const { input } = readLabFile('recipe: a\nsettings: { __proto__: x }');
  expect(Object.keys(input?.settings ?? {})).toEqual(['__proto__']);
});

const nested = '['.repeat(50_000);
it.each([
  ['only a comment', '# nothing\n', '1:1: A lab file consists of'],
  ['a list', '- recipe: microovn\n', '1:1: A lab file consists of'],
  ['bare text', 'microovn\n', '1:1: A lab file consists of'],
  ['no recipe', 'nodes: 3\n', '1:1: `recipe` is missing'],
  ['a mistyped key', 'recipe: a\nnode: 3\n', '2:1: "node" is not a key of a lab file. Did you mean "nodes"?'],
  ['an unknown key', 'recipe: a\n\nbananas: 3\n', '3:1: "bananas" is not a key of a lab file. Its keys: recipe, name'],
  ['a key twice', 'recipe: a\nnodes: 3\nnodes: 4\n', '3:1: "nodes" appears twice'],
  ['a setting twice', 'recipe: a\nsettings:\n  x: 1\n  x: 2\n', '4:3: "x" appears twice'],
  ['a setting without a value', 'recipe: a\nsettings:\n  x:\n', '3:3: `settings.x` has no value'],
  ['null', 'recipe: ~\n', '1:1: `recipe` has no value'],
  ['a list for a number', 'recipe: a\nnodes: [3]\n', '2:8: `nodes` must be one value'],
  ['a map for a name', 'recipe: a\nname:\n  first: b\n', '3:3: `name` must be text'],
  ['text for settings', 'recipe: a\nsettings: fast\n', '2:11: `settings` must be values by name'],
  ['one action for a list', 'recipe: a\nthen: { do: b }\n', '2:7: `then` must be a list of'],
  ['bare words as actions', 'recipe: a\nthen: [evacuate]\n', '2:8: `then.1` must be keys with values'],
  ['an action without a name', 'recipe: a\nthen:\n  - on: b\n', '3:5: `then.1.do` is missing'],
  ['a list with an action', 'recipe: a\nthen: [{ do: b, with: [c] }]\n', '2:23: `then.1.with` must be values by name'],
  ['a map as a setting', 'recipe: a\nsettings:\n  x: {y: 1}\n', '3:6: `settings.x` must be one value'],
  ['a number as a key', 'recipe: a\n5: b\n', '2:1: "5" is not a key'],
  ['a map as a key', '? {a: b}\n: c\n', '1:3: A key must be a word'],
  ['a truncated string', 'recipe: "micro', '1:15: This " is not closed (under `recipe`)'],
  ['a truncated map', 'recipe: a\nsettings: {x: 1', '2:16: This `{` is not closed (under `settings`)'],
  [
    'a tab as indent',
    'recipe: a\nsettings:\n\tx: 1\n',
    '3:1: This line is indented with a tab, which YAML does not allow (under `settings.x`). Use spaces.',
  ],
  ['two documents', 'recipe: a\n---\nrecipe: b\n', '2:1: There are several documents'],
  ['an unknown tag', 'recipe: !js/function "x"\n', '1:9: This value begins with a character'],
  ['a cycle', 'recipe: a\nsettings: &s\n  x: *s\n', '3:6: No value above this line'],
  ['an unknown alias', 'recipe: *nothing\n', '1:9: No value above this line'],
  ['endless nesting', `recipe: ${nested}`, '1:1: Lists and maps are nested too deeply'],
])('refuses %s, with place and remedy', (_what, text, message) => {
  expect(mistakes(text)[0]).toContain(message);
});

it('finds all mistakes at once: of keys, types, values, settings and actions', () => {
  const text = `recipe: lxd
name: My lab
nodes: 99
colour: red
memoryMiB: [1]
settings:
  instances: maybe
  offlineThreshold: 5
  shape: round
  bootstrapPreseed: |
    config:
      core.https_address: $ADDRESS:8443
    storage_pools: [{ name: a, driver: zfs }]
    cluster: { server_name: $NODE, enabled: true }
then:
  - do: max-voters
    with: { number: 5 }
  - on: node-1
  - { do: evacuate, on: node-12 }
  - { do: explode }
`;
  const found = toSortedProblems(checkLabFile(readLabFile(text), { recipes, takenNames: [] }));
  expect(found.map(({ line, column }) => `${line}:${column}`)).toEqual([
    ...['2:7', '3:8', '4:1', '5:12', '7:14', '8:21', '9:10', '13:40', '17:21', '18:5', '19:25', '20:11'],
  ]);
});

it('adds the place in the file to an error of a later check, unless an option has replaced the value', () => {
  const file = readLabFile(
    'recipe: microovn\nnodes: 99\nsettings:\n  timer: 5\nthen:\n  - do: b\n    with:\n      value: 4\n',
  );
  const at = (field: string, elsewhere: readonly string[] = []) =>
    file.addPositions([{ code: 'input/invalid', message: 'Wrong.', field }], elsewhere)[0]?.at;
  expect(at('nodes')).toEqual({ line: 2, column: 8 });
  expect(at('nodes', ['nodes'])).toBeUndefined();
  expect(at('settings.timer')).toEqual({ line: 4, column: 10 });
  expect(at('timer')).toEqual({ line: 4, column: 10 });
  expect(at('then.0.with.value')).toEqual({ line: 8, column: 14 });
  expect(at('name')).toBeUndefined();
});

it('reads `vm` in every spelling of yes and no', () => {
  const vm = (word: string) => readLabFile(`recipe: lxd\nvm: ${word}`).input?.vm;
  expect(['true', 'Yes', 'on', 'false', 'no', '"off"'].map(vm)).toEqual([true, true, true, false, false, false]);
  expect(mistakes('recipe: lxd\nvm: 3')).toEqual([
    '2:5: `vm` must be true or false, not "3". Write `true` or `false`.',
  ]);
});
