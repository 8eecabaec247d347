import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { recipes } from '../../electron/products/index.ts';
import { buildCli, quorate, startQuorate, type QuorateResult } from './quorate.ts';

const folder = mkdtempSync(join(tmpdir(), 'cli-input-'));

beforeAll(buildCli);
afterAll(() => {
  rmSync(folder, { recursive: true });
});

/** Runs the command line where there is no engine. */
async function withoutEngine(...words: readonly string[]): Promise<QuorateResult> {
  const { child, ended } = startQuorate(words, { DOCKER_HOST: 'unix:///nonexistent/docker.sock' });
  child.stdin.end();
  return ended;
}

/** Tests that bad input has exit code 2 and no output. */
function expectRefused({ exitCode, stdout, stderr }: QuorateResult, message: string): void {
  expect(stderr).toContain(message);
  expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' });
}

type Mistake = readonly [what: string, words: readonly string[], message: string];

/** Recipes that are tested with all common mistakes, and with mistakes in their own settings. */
const recipeMistakes: readonly (readonly [recipe: string, own: readonly Mistake[]])[] = [
  [
    'ovn-raft',
    [
      ['a setting without a value', ['--set', 'demo'], '--set key=value'],
      ['a number below its minimum', ['--set', 'electionTimer=1'], 'must be at least'],
      ['text for a yes-or-no setting', ['--set', 'demo=maybe'], 'demo'],
      ['an unknown choice', ['--set', 'transport=pigeon'], 'tcp'],
    ],
  ],
  [
    'lxd',
    [
      ['a setting without a value', ['--set', 'form'], '--set key=value'],
      ['a number below its minimum', ['--set', 'offlineThreshold=10'], 'must be at least'],
      ['text for a yes-or-no setting', ['--set', 'instances=maybe'], 'instances'],
      ['an unknown choice', ['--set', 'join=pigeon'], 'password'],
    ],
  ],
];

/** Other recipes are tested only with mistakes in their own settings. */
const settingMistakes: readonly Mistake[] = [
  ['text for a yes-or-no setting', ['ovn-active-backup', '--set', 'demo=maybe'], 'demo'],
  ['a setting of another recipe', ['ovn-active-backup', '--set', 'master_ip=100'], 'no setting "master_ip"'],
  ['a virtual address that a node has', ['ovn-pacemaker', '--set', 'master_ip=11'], 'must be at least'],
  ['an unknown choice', ['ovn-pacemaker', '--set', 'noQuorumPolicy=pray'], 'freeze'],
  ['a cluster of one node', ['ovn-pacemaker', '--nodes', '1'], 'cannot fail over'],
  ['a script with a command in it', ['ovn-pacemaker', '--set', 'ovn_ctl=/bin/sh;reboot'], 'is not an absolute path'],
  ['two servers on one port', ['ovn-pacemaker', '--set', 'sb_master_port=6641'], 'cannot listen'],
  [
    'a preseed that is not YAML',
    ['lxd', '--set', 'bootstrapPreseed={{{'],
    'bootstrapPreseed:1:4: This `{` is not closed',
  ],
  ['a preseed without a cluster', ['lxd', '--set', 'bootstrapPreseed=config: {}'], 'for a single machine'],
  ['an empty preseed', ['lxd', '--set-file', 'bootstrapPreseed=/dev/null'], 'it is empty'],
];

// There is no engine in these tests, so a mistake that were found only after the first container would have
// exit code 3.
describe('deploy refuses bad input before it needs an engine', () => {
  describe.each(recipeMistakes)('%s', (recipe, own) => {
    it.concurrent.each<Mistake>([
      ['a name with a space', ['--name', 'my lab'], 'Use my-lab'],
      ['a name with quotes', ['--name', `a"b'c`], 'only lowercase letters'],
      ['a name with a semicolon', ['--name', 'a;reboot'], 'only lowercase letters'],
      ['a name with a shell substitution', ['--name', '$(reboot)'], 'must begin with'],
      ['a name in Cyrillic', ['--name', 'лаб'], 'must begin with'],
      ['a name with a slash', ['--name', '../a'], 'must begin with'],
      ['a name with a newline', ['--name', 'a\nb'], 'only lowercase letters'],
      ['a name like an option', ['--name', '--all'], 'must begin with'],
      ['an empty name', ['--name', ''], 'it is empty'],
      ['a name of 300 letters', ['--name', 'a'.repeat(300)], '300 characters'],
      ['no nodes', ['--nodes', '0'], 'must be at least'],
      ['a negative number of nodes', ['--nodes', '-1'], 'must be at least'],
      ['one and a half nodes', ['--nodes', '1.5'], 'whole number'],
      ['a billion nodes', ['--nodes', '1000000000'], 'must be at most'],
      ['a number of nodes with an exponent', ['--nodes', '1e9'], 'must be at most'],
      ['a word for the number of nodes', ['--nodes', 'three'], 'whole number'],
      ['too little memory', ['--memory', '1'], 'must be at least'],
      ['an unknown setting', ['--set', 'colour=red'], 'no setting "colour"'],
      ['a setting named like a property of every object', ['--set', 'constructor=x'], 'no setting "constructor"'],
      ['a setting that would change a prototype', ['--set', '__proto__=x'], 'no setting "__proto__"'],
      ...own,
    ])('%s', async (_what, words, message) => {
      expectRefused(await withoutEngine('deploy', recipe, ...words), message);
    });
  });

  it.concurrent.each([
    ...settingMistakes,
    ['an unknown recipe', ['kubernetes'], 'Available recipes: microovn, ovn-raft'],
    ['a recipe named like a property of every object', ['__proto__'], 'There is no recipe'],
    ['a lab file that does not exist', ['./none.quorate.yaml'], 'Cannot read the lab file'],
    ['a folder without a recipe', [tmpdir()], 'it has no recipe.yaml'],
  ] as const)('%s', async (_what, words, message) => {
    expectRefused(await withoutEngine('deploy', ...words), message);
  });

  it.each<[what: string, content: string, message: string]>([
    ['a number above its maximum', 'recipe: ovn-raft\n\nnodes: 99\n', 'x.quorate.yaml:3:8: '],
    ['an unknown choice', 'recipe: ovn-raft\nsettings:\n  transport: pigeon\n', 'x.quorate.yaml:3:14: '],
    ['an unknown setting', 'recipe: ovn-raft\nsettings:\n  colour: red\n', 'x.quorate.yaml:3:11: '],
    ['an unknown recipe', 'nodes: 1\nrecipe: nomad\n', 'x.quorate.yaml:2:9: '],
    ['a mistyped key', 'recipe: ovn-raft\nnode: 3\n', 'Did you mean "nodes"?'],
    ['an action the recipe does not have', 'recipe: ovn-raft\nthen:\n  - do: evacuate\n', 'x.quorate.yaml:3:9: '],
    ['a mistyped action', 'recipe: lxd\nthen:\n  - do: evakuate\n', 'fix: Did you mean evacuate?'],
    ['an action without its node', 'recipe: lxd\nthen:\n  - do: evacuate\n', '"evacuate" needs a node'],
    [
      'an action on a node the lab will not have',
      'recipe: lxd\nnodes: 1\nthen: [{ do: evacuate, on: node-2 }]\n',
      'x.quorate.yaml:3:28: ',
    ],
    [
      'an action that needs more privileges',
      'recipe: lxd\nthen:\n  - do: max-voters\n  - do: launch\n',
      'x.quorate.yaml:4:9: ',
    ],
    ['a cycle of anchors', 'recipe: ovn-raft\nsettings: &s\n  x: *s\n', 'No value above this line has the anchor'],
    ['2 MiB', `#${'x'.repeat(2 * 1024 * 1024)}`, 'it is larger than 128 KiB'],
  ])('a lab file with %s', async (_what, content, message) => {
    const path = join(folder, 'x.quorate.yaml');
    writeFileSync(path, content);
    expectRefused(await withoutEngine('deploy', path), message);
  });

  it('with --json, the error is one document with a code and the field', async () => {
    const { exitCode, stdout } = await withoutEngine('deploy', 'ovn-raft', '--nodes', '99', '--json');
    expect(exitCode).toBe(2);
    expect(JSON.parse(stdout)).toMatchObject({ error: { code: 'input/invalid', field: 'nodes' } });
  });
});

it('validate prints every mistake of a file with its line, and deploy refuses the file for the same reasons', async () => {
  const path = join(folder, 'boot.yaml');
  const pool = 'storage_pools:\r\n- { name: a, driver: zfs }\r\n';
  const preseed =
    'config: { core.https_address: "$ADDRESS:8443" }\r\ncluster: { server_name: $NODE, enabled: yes }\r\n';
  writeFileSync(path, `\ufeff${preseed}`);
  expect(await withoutEngine('validate', path)).toMatchObject({
    exitCode: 0,
    stdout: 'boot.yaml: preseed for LXD. No mistakes.\n',
  });
  writeFileSync(path, `\ufeff${preseed.replace('$NODE', 'alpha')}${pool}`, 'utf16le');
  const { exitCode, stdout } = await withoutEngine('validate', path);
  const [name, driver] = [
    'boot.yaml:2:25: The first node is not named',
    'boot.yaml:4:22: The nodes do not have the programs',
  ];
  expect([exitCode, stdout]).toEqual([2, expect.stringContaining(name)]);
  expect(stdout).toContain(driver);
  const refused = await withoutEngine('deploy', 'lxd', '--set-file', `bootstrapPreseed=${path}`);
  expectRefused(refused, name);
  expectRefused(refused, driver);
});

it.concurrent.each<Mistake>([
  ['an unknown command', ['deplyo'], 'Did you mean `quorate deploy`?'],
  ['an unknown option', ['list', '--al'], 'Unknown option "--al"'],
  ['a missing argument', ['inspect'], 'Missing required argument "lab"'],
  ['too many arguments', ['inspect', 'a', 'b'], 'Too many arguments'],
  ['inspect with an unknown lab', ['inspect', 'cli-none'], 'There is no lab "cli-none"'],
  ['destroy with an unknown lab', ['destroy', 'cli-none', '--yes'], 'There is no lab "cli-none"'],
  ['destroy without a lab', ['destroy'], 'The name of a lab is missing'],
  ['destroy with a lab and --all', ['destroy', 'cli-none', '--all', '--yes'], 'Use only one of these'],
  ['kill with an unknown lab', ['kill', 'cli-none', 'node-1'], 'cli-none'],
  ['exec with an unknown lab', ['exec', 'cli-none', 'node-1', 'true'], 'There is no lab "cli-none"'],
  ['exec without a command', ['exec', 'cli-none', 'node-1', '--'], 'The command to run is missing'],
  ['do with an unknown lab', ['do', 'cli-none', 'max-voters'], 'There is no lab "cli-none"'],
  ['do with an unknown lab and no action', ['do', 'cli-none'], 'There is no lab "cli-none"'],
  ['do without a lab', ['do'], 'Missing required argument "lab"'],
  ['shell without a terminal', ['shell', 'cli-none', 'node-1'], 'needs a terminal'],
  ['completion for an unknown shell', ['completion', 'tcsh'], 'bash, zsh, fish'],
  ['serve with a port that is too high', ['serve', '--port', '70000'], 'is not a valid port'],
  ['serve with a port that is not a number', ['serve', '--port', 'http'], 'is not a valid port'],
])('%s has exit code 2 and an exact error', async (_what, words, message) => {
  expectRefused(await quorate(...words), message);
});

describe('without an engine', () => {
  it.each([['list'], ['deploy', 'ovn-raft'], ['destroy', 'x', '--yes'], ['doctor'], ['exec', 'a', 'b', 'true']])(
    '%s has exit code 3 and says what to do',
    async (...words) => {
      const { exitCode, stderr } = await withoutEngine(...words);
      expect(stderr).toContain('fix:');
      expect(exitCode).toBe(3);
    },
  );

  it('doctor --json prints one document, with the reason', async () => {
    const { exitCode, stdout } = await withoutEngine('doctor', '--json');
    expect([exitCode, JSON.parse(stdout)]).toMatchObject([3, { engine: { state: 'missing' } }]);
  });

  it('recipes can still be listed', async () => {
    const { exitCode, stdout } = await withoutEngine('recipes', '--json');
    const cards = JSON.parse(stdout) as { kind: string; image: string }[];
    expect({ exitCode, cards: cards.map(({ kind, image }) => [kind, image]) }).toEqual({
      exitCode: 0,
      cards: [...recipes.keys(), 'etcd', 'patroni', 'valkey'].map((kind) => [kind, 'unknown']),
    });
  });
});
