import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { ValidationProblem } from '../../../../shared/walkthrough/walkthrough.ts';
import { recipeText, formatProblemLines } from '../../../../test/fakes/recipe-text.ts';
import { checkRecipeFile } from './check-recipe-file.ts';
import { recipeTemplateFolder } from './new-recipe.ts';
import { readRecipeFile } from './read-recipe-file.ts';

const read = (lines: string) => readRecipeFile(recipeText(lines), { reservedNames: ['taken'] });
const template = readFileSync(join(recipeTemplateFolder, 'recipe.yaml'), 'utf8');
const step = '[{ title: A, run: a }]';
const canary = 'canary: { write: a, has: b, list: c, remove: d }\nservices: { db: { run: e } }';
const primary = (keys: string) => `databases:\n  db: { kind: primary, status: a, ${keys} }`;
const action = (keys: string) => `actions:\n  go: { title: Go, steps: ${step}, ${keys} }`;
const size = 'settings: { size: { type: integer, default: 1, max: 5 } }';

it('fills in all defaults of the smallest recipe', () => {
  const { databases, bootstrap, ...rest } = read('').recipe ?? {};
  expect(rest).toMatchObject({
    title: 'mine',
    nodes: { default: 3, max: 9 },
    memoryMiB: 256,
    founders: 'all',
    join: [],
    canary: null,
  });
  expect(databases).toMatchObject([{ id: 'db', title: 'db', short: 'db', service: null, words: { leader: 'leader' } }]);
  expect(bootstrap).toEqual([
    {
      title: 'Start',
      run: 'start-it',
      check: false,
      explanation: '',
      done: null,
      readOnly: false,
      on: 'node',
      user: null,
      save: null,
      retry: false,
      timeout: 60,
    },
  ]);
});

it('reads the short forms, and the defaults that depend on other keys', () => {
  const lines = `nodes: 5\njoin: ${step}\n${canary}\n${primary('ports: 7, words: { term: timeline }')}
logs: { a: /var/log/a.log }\nports: { 53/udp: Names, 80: Web }`;
  expect(read(lines).recipe).toMatchObject({
    nodes: { default: 5, max: 9 },
    founders: 'first',
    canary: { database: 'db', failover: 30 },
    databases: [
      {
        service: 'db',
        ports: { peers: 7, clients: 7 },
        words: { leader: 'primary', leaders: 'primaries', follower: 'replica', inTerm: 'on timeline' },
      },
    ],
    logs: [{ name: 'a', path: '/var/log/a.log', user: null }],
    ports: [
      { port: 53, transport: 'UDP', name: 'Names' },
      { port: 80, transport: 'TCP', name: 'Web' },
    ],
  });
});

it('gives the values of settings and tests their types, and keeps what YAML would change', () => {
  const lines = `settings:
  version: { type: text, default: 1.10 }
  sync: { type: boolean, default: yes }
  mode: { type: choice, default: off, choices: [on, off] }
  size: { type: integer, default: "2", max: 5 }
${canary}
tests: [{ title: A, expect: 1, set: { version: 2.0, sync: no, mode: on, size: 5 } }]
prepare: [{ title: Nothing, run: true }]`;
  const { settings, tests, prepare } = read(lines).recipe ?? {};
  expect(settings?.map((one) => one.default)).toEqual(['1.10', true, 'off', 2]);
  expect(tests?.[0]?.set).toEqual({ version: '2.0', sync: false, mode: 'on', size: 5 });
  expect(prepare?.[0]?.run).toBe('true');
});

it('resolves aliases and merges, in which its own keys win', () => {
  const lines = 'x-step: &a { title: A, run: a, timeout: 5 }\njoin:\n  - *a\n  - { title: B, <<: *a }';
  expect(read(lines).recipe?.join).toMatchObject([
    { title: 'A', run: 'a' },
    { title: 'B', run: 'a', timeout: 5 },
  ]);
});

it.each([
  ['CRLF', template.replaceAll('\n', '\r\n')],
  ['CR', template.replaceAll('\n', '\r')],
  ['a byte order mark', `\ufeff${template}`],
  ['a start of the document', `---\n${template}`],
  ['curly quotes', template.replace('name: example', 'name: “example”')],
  ['a tab before a comment', template.replace('nodes: 3', 'nodes:\t3\t# three')],
  ['an empty optional key', `${template}tests:\n`],
])('reads the same recipe with %s', (_what, text) => {
  expect(text).not.toBe(template);
  expect(readRecipeFile(text)).toMatchObject({ problems: [], recipe: readRecipeFile(template).recipe });
});

describe('names one mistake, with its place and remedy', () => {
  const bomb = Array.from({ length: 12 }, (_, n) => `x-${n + 1}: &a${n + 1} [${`*a${n}, `.repeat(9)}]`).join('\n');
  it.each([
    ['sumary: A', '1:1 "sumary" is not a key of a recipe. Did you mean "summary"?'],
    ['bananas: 3', '1:1 "bananas" is not a key of a recipe. Its keys: format, name,'],
    ['__proto__: { a: 1 }', '1:1 "__proto__" is not a key of a recipe.'],
    ['join: [{ title: A, command: a }]', '1:20 "command" is not a key of a step. Did you mean "run"?'],
    ['join: [{ title: Stop, then go, run: a }]', '1:23 "then go" is not a key of a step. Between braces, a comma'],
    ['join:\n  - title: A', '2:5 `join.1.run` is missing. Add it (the script of the step).'],
    ['join: [start-it]', '1:8 `join.1` must be keys with values, not "start-it". Write `{ title: …, run: … }`.'],
    ['join: { title: A, run: a }', '1:7 `join` must be a list of steps, not a map. Begin each entry with `- `'],
    ['join:\n  - title: A\n    run: [a, b]', '3:10 `join.1.run` must be a script, not a list. Write `|`'],
    ['join:\n\t- title: A', '2:1 This line is indented with a tab'],
    ['join: [{ title: A, run: a, timeout: 2h }]', '`join.1.timeout` must be at most 1 h, not 2h.'],
    ['join: [{ title: A, run: a, on: leeder }]', 'not "leeder". Did you mean "leader"?'],
    ['bootstrap: []', '1:1 `bootstrap` is empty.'],
    ['format: 2\nnovel: true', '1:9 This recipe has format 2, but this version of Quorate only reads format 1.'],
    ['name: My_Recipe', '1:7 "My_Recipe" is not a valid name.'],
    ['name: taken', '1:7 Quorate has a recipe "taken" itself. Choose another name, e.g. `my-taken`.'],
    ['title: "a\\e[2J"', '1:8 `title` has the invisible character U+001B.'],
    ['title: "a\\u202eb"', '1:8 `title` has the invisible character U+202E.'],
    [`title: ${'a'.repeat(41)}`, '1:8 `title` has 41 characters. Shorten it to 40.'],
    ['nodes: 10', '1:8 `nodes` must be at most 9, not 10. Use 9'],
    ['nodes: { default: 5, max: 3 }', '1:10 A new lab must have 1 to 3 nodes, not 5.'],
    ['needs: { net-admn: why }', 'Did you mean "net-admin"?'],
    ['logs: { a: /var/../etc/shadow }', '1:12 "/var/../etc/shadow" is not a valid path.'],
    ['ports: { 70000: A }', '70000 is not a port.'],
    ['join: [*a]', '1:8 No value above this line has the anchor `&a`.'],
    ['join: &a [*a]', '1:11 No value above this line has the anchor `&a`.'],
    [`x-0: &a0 text\n${bomb}`, 'With its aliases written out, the file has more than 256 KiB.'],
    [`# ${'é'.repeat(29_000)}`, '1:1 The file has 57 KiB, but at most 56 are allowed.'],

    ['settings: { PATH: { type: text, default: a } }', '1:13 "PATH" is not a valid name of a variable.'],
    ['settings: { node: { type: text, default: a } }', '1:13 Quorate sets the variable "node" itself.'],
    ['settings: { form: { type: text, default: a } }', '1:13 Quorate adds the setting "form" itself.'],
    ['settings: { a: { type: integer, default: 1 } }', 'A setting of the type `integer` needs `max`.'],
    ['settings: { a: { type: integer, default: 9, max: 5 } }', '1:33 The default must be at most 5, not 9.'],
    ['settings: { a: { type: text, default: "a\\nb" } }', 'The default must be one line'],
    ['settings: { a: { type: choice, default: fats, choices: [fast] } }', 'Did you mean "fast"?'],
    ['settings: { a: { type: boolean, default: true, unit: s } }', 'A setting of the type `boolean` has no `unit`.'],

    [primary('service: web'), '2:44 The recipe has no service "web". Add it under `services`.'],
    [primary('leaderless: true'), '2:35 `leaderless` is only for databases of the kind `majority`.'],
    [primary('promotedBy: { title: A, needs: db }'), '"db" has no quorum that a promotion could need.'],
    [primary('promotedBy: { title: A, needs: dv }'), 'The recipe has no database "dv". Did you mean "db"?'],
    [`${primary('promote: go')}\n${action('on: lab')}`, 'The action "go" has no node that it could promote.'],
    [`${primary('promote: go, promotedBy: { title: A }')}\n${action('on: node')}`, 'but this one has `promotedBy`.'],
    ['databases: { db: { kind: raft, status: a, promote: b } }', '1:26 `databases.db.kind` must be one of'],
    [primary('holdWrites: a'), '`holdWrites` needs `releaseWrites`.'],
    [primary('holdWrites: a, releaseWrites: b'), '`holdWrites` needs `promote`.'],
    ['prepare: [{ title: A, run: a, check: true }]', 'Only `join`, `recoverQuorum` and `upgrade` can have checks.'],
    [
      'join: [{ title: A, run: a }, { title: B, run: b, on: peer, check: true }]',
      'A check runs before all other steps.',
    ],
    ['join: [{ title: A, run: a, check: true }, { title: B, run: b }]', 'The new node does not exist yet'],
    ['join: [{ title: A, run: a, on: peer, check: true }]', 'This list only has checks.'],
    [
      'join: [{ title: A, run: a, on: peer, check: true, save: c }, { title: B, run: b }]',
      'A check cannot save a value.',
    ],
    ['founders: first', '1:1 Without `join`, the other nodes would never become members.'],
    [`leave: ${step}`, '1:1 `leave` would never run'],
    [`join: ${step}\nforget: ${step}`, '2:10 A step of `forget` cannot run `on: node`: the node is gone by then.'],
    ['prepare: [{ title: A, run: a, on: peer }]', '1:31 A step of `prepare` cannot run `on: peer`'],
    ['join: [{ title: A, run: a, on: all, save: b }]', '1:37 This step runs on several nodes'],
    [`join: [{ title: A, run: a, save: size }]\n${size}`, '1:28 "size" is a setting already.'],
    ['services: { a: { run: a, user: b } }', '1:26 To start and stop a service as "b", the nodes need the privilege'],
    ['join: [{ title: A, run: a, user: b }]', 'the nodes need the privilege `become-users`.'],
    [action('on: lab').replace('go', 'add-member'), '2:3 Quorate adds the action "add-member" itself.'],
    [action('on: lab, repairs: server'), '`repairs` is only for actions on a node.'],
    [action('on: lab, needs: other'), 'The recipe has no database "other". Its databases: db.'],
    [`${action(`on: lab, ${size}`)}\n${size}`, '"size" is a setting already.'],
    ['canary: { write: a, has: b, list: c, remove: d }', 'Drills cannot kill the server of "db".'],
    ['connect: [{ title: A, port: web, commands: [a] }]', '1:29 The recipe has no setting "web".'],
    [`logs: { db: /a.log }\n${canary}`, '1:9 The output of the service "db" is a log with this name already.'],

    [
      'tests: [{ title: A, expect: 1 }]',
      '1:1 Tests check the headline with writes, but the recipe has no test client.',
    ],
    [`tests: [{ title: A, expect: 3 }]\n${canary}`, '1:21 A lab of 3 cannot lose 3 nodes.'],
    [`tests: [{ title: A, expect: nowrites }]\n${canary}`, 'Did you mean "no-writes"?'],
    [
      `tests: [{ title: A, expect: 1, do: og }]\n${canary}\n${action('on: lab')}`,
      '1:36 The recipe has no action "og".',
    ],
    [`tests: [{ title: A, expect: 1, set: { sise: 1 } }]\n${canary}\n${size}`, 'Did you mean "size"?'],
    [`tests: [{ title: A, expect: 1, set: { size: 6 } }]\n${canary}\n${size}`, '1:39 `size` must be at most 5'],
    [`tests: [{ title: A, expect: 1 }, { title: A, expect: 0 }]\n${canary}`, '1:36 Another test has this title.'],
  ])('%#: $1', (lines, message) => {
    const { recipe, problems } = read(lines);
    expect(formatProblemLines(problems)).toEqual([expect.stringContaining(message)]);
    expect(recipe).toBeNull();
  });

  it.each([
    ['recipe: toy\nnodes: 3\n', 'This is a lab file, not a recipe.'],
    ['services:\n  web: { image: a }\n', 'This is not a recipe'],
    ['- a\n', 'A recipe consists of lines `key: value`.'],
  ])('for %j', (text, message) => {
    expect(formatProblemLines(readRecipeFile(text).problems)).toEqual([expect.stringContaining(message)]);
  });
});

it('finds the mistakes of keys, references and scripts at once', () => {
  const text = template
    .replace('summary:', 'sumary:')
    .replace('service: server', 'service: sever')
    .replace('name: $node', 'name: $nodeName')
    .replace('failover: 20', 'failover: soon');
  const lines = checkRecipeFile(text).problems.map(({ line }) => text.split('\n')[line - 1]?.trim().split(':')[0]);
  expect(lines).toEqual(['sumary', 'service', 'name', 'failover']);
});

it('finds a line of a script in the file', () => {
  const read = readRecipeFile(recipeText('join:\n  - title: A\n    run: |\n      a\n\n      b'));
  expect(read.locateScriptLine(['join', 0, 'run'], 3)).toEqual({ line: 6, column: 7 });
});

it('gives either a recipe or mistakes with remedies, however a file is damaged', () => {
  const lines = template.split('\n');
  const edit = fc.tuple(
    fc.nat(lines.length - 1),
    fc.nat(40),
    fc.constantFrom('', ' []', ' {}', ' *a', '$((', '"', ' 0'),
  );
  fc.assert(
    fc.property(fc.array(edit, { maxLength: 3 }), (edits) => {
      const damaged = [...lines];
      for (const [line, keep, end] of edits) damaged[line] = `${lines[line]?.slice(0, keep)}${end}`;
      const { recipe, problems } = checkRecipeFile(damaged.join('\n'));
      expect(recipe === null).toBe(problems.length > 0);
      // An amount beyond its limit gets no advice: the message names the limit.
      const lacksRemedy = ({ message, fix }: ValidationProblem) =>
        fix === undefined && !/must be at (?:least|most)/.test(message);
      expect(problems.slice(0, 49).filter((one) => lacksRemedy(one) || one.line > lines.length)).toEqual([]);
    }),
    { numRuns: 30 },
  );
});

it('reads a script that begins with an empty line', () => {
  const { recipe } = readRecipeFile(recipeText('join:\n  - title: A\n    run: |\n\n      a'));
  expect(recipe?.join[0]?.run.trim()).toBe('a');
});

it.each([
  ['', '', 'Nothing restores the timer "ttl".'],
  ['', 'setting: lock', 'The recipe has no setting "lock".'],
  [size, 'setting: size', 'The setting "size" is not a duration.'],
  ['settings: { lock: { type: integer, default: 1, max: 5, unit: s } }', 'setting: lock', '"lock" cannot be 30,'],
])('refuses a timer that cannot get its default back: %s %s', (settings, keys, message) => {
  const { problems } = read(`${settings}\ntimers: { ttl: { default: 30s, read: a, ${keys} } }`);
  expect(formatProblemLines(problems)).toEqual([expect.stringContaining(message)]);
});
