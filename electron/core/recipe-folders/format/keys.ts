import { memoryLimits, nodeLimits } from '../../../../shared/model/request.ts';
import { needNames } from '../privileges.ts';
import {
  expectation,
  name,
  nodeCount,
  path,
  port,
  sentence,
  texts,
  title,
  user,
  values,
  withRoleWords,
} from './common-keys.ts';
import { database, databaseOf } from './database-keys.ts';
import { effects, type FileAction, type FilePort, type FileTest, type RecipeFile } from './recipe-file.ts';
import { settings, variableName } from './settings.ts';
import { optional, required, section } from '../../../lib/files/shape/section.ts';
import { listOf, mapOf, mapped, shortOrLong, type Shape } from '../../../lib/files/shape/shape.ts';
import { integer, line, numberOr, oneOf, script, truth, word } from '../../../lib/files/shape/values.ts';
import { causes, troubles } from './trouble-keys.ts';
import { data, recovery, upgrade } from './operation-keys.ts';
import { steps } from './step-keys.ts';

const service = section(
  'a service',
  {
    run: required(
      script,
      'Runs the server in the foreground. End with `exec PROGRAM`, so that signals reach it. `/run` is empty at each start of the node, and belongs to root, so a server with a `user` needs its sockets elsewhere.',
    ),
    user: user('the server'),
  },
  { synonyms: { command: 'run', exec: 'run', ExecStart: 'run' } },
);

const connection = section(
  'an entry of `connect`',
  {
    title: required(line(40), 'What the client connects to.'),
    port: required(numberOr(port, variableName), 'Its port in the nodes, or the `integer` setting that has it.'),
    commands: required(
      listOf(line(400), 'a list of commands', { least: 1, most: 4 }),
      'They connect to 127.0.0.1. Quorate replaces `$port`, `$lab` and `$node`.',
    ),
  },
  { synonyms: { command: 'commands', name: 'title' } },
);

const portName = word('port', /^[1-9]\d{0,4}(?:\/(?:tcp|udp))?$/, 'a number, e.g. `8008` or `7946/udp`');

const toFilePort = ([key, name]: readonly [string, string]): FilePort => ({
  port: Number.parseInt(key),
  transport: key.endsWith('/udp') ? 'UDP' : 'TCP',
  name,
});

const log = section('a log', {
  path: required(path, 'The file in the node. It must not be a link.'),
  user: user('the file, if nobody else may read it'),
});

const action = section(
  'an action',
  {
    title: required(title, 'Its entry in menus.'),
    on: required(oneOf('lab', 'node'), 'Whether the user starts it on the whole lab or on one node.'),
    steps: required(steps(1), 'What it runs. With `on: lab`, `node` is one working member.'),
    help: optional(sentence, '', 'One or two sentences that explain it.'),
    group: optional(line(24), 'Cluster', 'The heading in menus.'),
    whichNode: optional(sentence, null, 'Which node to choose, e.g. `The replica to promote.`'),
    settings: optional(settings, [], 'What it asks for. They are variables of its steps.'),
    needs: optional(name, null, 'A database. Menus leave the action out while that has no quorum or no primary.'),
    loses: optional(sentence, null, 'The data that it erases. Quorate shows this and asks before it runs.'),
    repairs: optional(
      oneOf('server', 'old primary', 'quorum'),
      null,
      'Quorate offers it as the repair of a stopped `server`, or of an `old primary`, which must follow `$leader` afterwards. A node that was away is still disconnected while its steps run. `quorum`: it lets its node form the cluster again, and is offered for the node with the highest `index`.',
    ),
    effect: optional(
      oneOf(...effects),
      null,
      'What it does to the copies: makes its node the primary, lets the product choose a new one, erases the copy on its node, or lets a manager end a split. Quorate first checks that no write is lost. Without this key, it assumes that the action may promote any follower.',
    ),
    onlyReads: optional(truth, false, 'It changes nothing, so it can also run while links are cut.'),
  },
  { synonyms: { name: 'title', description: 'help', parameters: 'settings' } },
);

const canary = section('the canary', {
  write: required(
    script,
    'Stores `$n` for `$drill` as a client would. It must fail unless the write was acknowledged.',
  ),
  has: required(script, 'Succeeds if the copy on this node has `$n` for `$drill`.'),
  list: required(
    script,
    'Prints a line `DRILL N` for each stored write of all drills, as a client reads them. The separator can also be `/`, `:` or `|`.',
  ),
  remove: required(script, 'Removes the writes of `$drill`. It must also succeed if there are none.'),
  database: optional(name, null, 'The database that it writes to. Default: the first.'),
  failover: optional(integer(3, 600, 's'), 30, 'Writes work again within this time after the leader is lost.'),
  prepare: optional(
    script,
    null,
    'Runs before the first write of each drill, e.g. to create a table. It must be repeatable.',
  ),
  refused: optional(
    texts,
    [],
    'Output of a failed write that proves that it was not stored, e.g. `READONLY`. After any other failure that is unknown.',
  ),
  probe: optional(
    script,
    null,
    'Succeeds if the server at the address `$server` would accept a write from this node. It must commit nothing.',
  ),
  probeFollower: optional(
    script,
    null,
    'Succeeds if the follower at the address `$server` lets in a client of this node. Otherwise it could not succeed its leader.',
  ),
  digest: optional(
    script,
    null,
    "Where a person promotes: prints a checksum of the copy on this node, without the canary's writes. An experiment only repairs a split by itself if that is unchanged.",
  ),
  user: user('these scripts'),
});

const test: Shape<FileTest> = section(
  'a test',
  {
    title: required(title, 'The state, e.g. `No replica may be promoted`.'),
    expect: required(
      expectation,
      'The verdict in this state. A number: the lab can lose any so many nodes. `followers`: it can lose a follower, but not the leader.',
    ),
    nodes: optional(nodeCount, null, 'The size of its lab. Default: that of the recipe.'),
    set: optional(values, {}, 'Settings of its lab.'),
    do: optional(name, null, 'An action that leads to the state.'),
    with: optional(values, {}, 'Settings of that action.'),
    run: optional(script, null, 'A script that leads to the state, instead of `do`.'),
    on: optional(
      withRoleWords('leader', 'follower', 'followers', 'all'),
      'leader',
      'Where `run` runs, and the node of `do` and `repair` if they need one.',
    ),
    repair: optional(name, null, 'An action that makes the lab healthy again.'),
  },
  { synonyms: { name: 'title', settings: 'set', action: 'do' } },
);

const nodes = section('`nodes`', {
  default: optional(nodeCount, null, 'The size of a new lab. Default: 3.'),
  min: optional(nodeCount, nodeLimits.min, 'The smallest cluster that the product can form.'),
  max: optional(nodeCount, nodeLimits.usual, 'The largest lab.'),
});

const program = word('name of a program', /^\w[\w.-]{0,39}$/, 'letters, digits, `_`, `.` and `-`');

const recipe = section(
  'a recipe',
  {
    format: required({ ...integer(1, 1), what: '`1`' }, 'The version of this format: 1.'),
    name: required(name, 'What the command line and lab files call it.'),
    databases: required(
      mapOf(name, database, 'databases by id', { least: 1, most: 4 }),
      'The parts of the cluster that replicate or vote, each with a status script.',
    ),
    bootstrap: required(steps(1), 'The steps that form the cluster. Each runs on all founders at once.'),
    title: optional(line(40), null, 'Its name on Home. Default: `name`.'),
    summary: optional(line(200), null, 'One sentence about the cluster, for its card.'),
    purpose: optional(line(120), null, 'What the product is for, for somebody who has never heard of it.'),
    nodes: optional(
      shortOrLong(
        mapped(nodeCount, (count) => ({ ...nodes.blank, default: count })),
        { ...nodes, what: 'a map' },
      ),
      nodes.blank,
      'The size of a new lab. Default: 3.',
    ),
    memoryMiB: optional(
      integer(memoryLimits.min, memoryLimits.max, 'MiB'),
      memoryLimits.default,
      'The memory limit of a node.',
    ),
    needs: optional(
      mapOf(oneOf(...needNames), sentence, 'reasons by privilege', { most: needNames.length }),
      [],
      'The privileges of the nodes, each with your reason.',
    ),
    settings: optional(settings, [], 'What the user can choose at a deploy. They are variables of all scripts.'),
    services: optional(
      mapOf(name, service, 'services by name', { most: 12 }),
      [],
      'Servers. They are off until a step runs `systemctl enable --now NAME`. Then they start with the node, and again after they end.',
    ),
    prepare: optional(steps(), [], 'Runs on every new node, before `bootstrap` or `join`.'),
    founders: optional(
      oneOf('first', 'all'),
      null,
      'The nodes of a new lab that run `bootstrap`. The others run `join`. Default: `first`, and `all` without `join`.',
    ),
    join: optional(steps(), [], 'Adds one node to the cluster. Without it, the size of a lab is fixed.'),
    leave: optional(steps(), [], 'Runs before a node is removed. Steps on the node itself are skipped if it is dead.'),
    forget: optional(steps(), [], 'Runs on the remaining nodes after a node is removed.'),
    actions: optional(
      mapOf(name, action, 'actions by id', { most: 40 }),
      [],
      'Entries for menus and the command line.',
    ),
    upgrade: optional(
      upgrade,
      null,
      'Adds the setting `version` and the action `upgrade`. The Dockerfile needs a line `ARG VERSION=current`, which is `previous` for the older image.',
    ),
    recoverQuorum: optional(
      recovery,
      null,
      'Adds the action `recover-quorum`. Quorate compares the copies, and deletes all other members first.',
    ),
    data: optional(
      data,
      null,
      'Scripts for `quorate data`. They get the path of a file as `$file`, and run on the leader.',
    ),
    canary: optional(canary, null, 'The test client. Drills, proofs, experiments and the test of the recipe need it.'),
    tests: optional(listOf(test, 'a list of tests', { most: 30 }), [], 'More states for the test of the recipe.'),
    causes: optional(causes, [], 'What the errors of the product mean, and what repairs them. Warnings say this.'),
    troubles: optional(
      troubles,
      [],
      'Faults of this product, which the test of the recipe stages beside those of every recipe.',
    ),
    console: optional(
      listOf(line(300), 'a list of commands', { most: 12 }),
      [],
      'Commands that the side panel suggests.',
    ),
    connect: optional(
      listOf(connection, 'a list', { most: 4 }),
      [],
      "How clients on the user's machine connect to a forwarded port. The commands are shown, and never run.",
    ),
    ports: optional(
      mapOf(portName, line(24), 'names by port', { most: 20 }),
      [],
      'What captures call other ports than those of the databases, e.g. `8008: REST API` or `7946/udp: Gossip`.',
    ),
    logs: optional(
      mapOf(
        name,
        shortOrLong(
          mapped(path, (one) => ({ path: one, user: null })),
          log,
        ),
        'paths by name',
        { most: 12 },
      ),
      [],
      'Log files. The output of each service is a log without this.',
    ),
    programs: optional(
      listOf(program, 'a list of names', { most: 30 }),
      [],
      "The product's programs. Walkthroughs tell commands from sentences by them.",
    ),
  },
  {
    synonyms: {
      description: 'summary',
      version: 'format',
      parameters: 'settings',
      memory: 'memoryMiB',
      client: 'canary',
    },
  },
);

/**
 * The schema of a whole `recipe.yaml`, which yields a `RecipeFile` with all defaults filled in. The help texts of its
 * keys become the reference manual. The values under `set` and `with` of tests and troubles are still texts at this
 * stage.
 */
export const recipeShape: Shape<RecipeFile> = mapped(recipe, (written): RecipeFile => {
  const title = written.title ?? written.name;
  const findServiceNamed = (id: string) => (written.services.some(([name]) => name === id) ? id : null);
  const databases = written.databases
    .map(databaseOf)
    .map((one) => ({ ...one, service: one.service ?? findServiceNamed(one.id) }));
  const { min, max } = written.nodes;
  return {
    ...written,
    format: 1,
    title,
    summary: written.summary ?? `A cluster of ${title}.`,
    nodes: { default: written.nodes.default ?? Math.max(min, Math.min(3, max)), min, max },
    needs: written.needs.map(([need, reason]) => ({ need, reason })),
    services: written.services.map(([name, one]) => ({ name, ...one })),
    databases,
    ports: written.ports.map(toFilePort),
    logs: written.logs.map(([name, one]) => ({ name, ...one })),
    founders: written.founders ?? (written.join.length === 0 ? 'all' : 'first'),
    actions: written.actions.map(([id, one]): FileAction => ({ id, ...one })),
    canary: written.canary && { ...written.canary, database: written.canary.database ?? databases[0]?.id ?? '' },
  };
});
