import { raftWords, type RoleWords } from '../../../shared/model/database.ts';
import { memoryLimits, nodeLimits } from '../../../shared/model/request.ts';
import type { Need } from '../../engines/specs.ts';
import type { FileAction, FileDatabase, FilePort, FileStep, FileTest, RecipeFile } from './recipe-file.ts';
import { settings, variableName } from './settings.ts';
import { listOf, mapOf, mapped, optional, required, section, shortOrLong, type Shape } from './shape.ts';
import { integer, line, numberOr, oneOf, script, settingValue, truth, word } from './values.ts';

export const nameRule = 'at most 24 lower-case letters, digits and `-`, with a letter first and no `-` last';

/** Of a recipe, a database, a service, a log or an action. The names of labs begin with that of their recipe, and have 32 characters. */
export const namePattern = /^[a-z](?:[a-z0-9-]{0,22}[a-z0-9])?$/;

const name = word('name', namePattern, nameRule);
const title = line(80);
const sentence = line(300);
const texts = listOf(line(200), 'a list of texts', { least: 1, most: 20 });
const port = integer(1, 65535);
const nodeCount = integer(nodeLimits.min, nodeLimits.usual);
const userName = word('user name', /^[a-z_][a-z0-9_-]{0,31}$/, 'the name of a user in the image, e.g. `nobody`');
const user = (of: string) =>
  optional(
    mapped(userName, (one) => (one === 'root' ? null : one)),
    null,
    `The user of ${of}. Default: root.`,
  );

const needNames = Object.keys({
  'low-ports': 0,
  'all-files': 0,
  'file-modes': 0,
  'become-users': 0,
  'other-users': 0,
  'shared-memory': 0,
  'net-admin': 0,
  'net-raw': 0,
  tun: 0,
  'net-settings': 0,
  'other-roots': 0,
  containers: 0,
} satisfies Record<Need, 0>) as [Need, ...Need[]];

const step: Shape<FileStep> = section(
  'a step',
  {
    title: required(title, 'What the step does, e.g. `Add a learner`.'),
    run: required(script, 'Its commands. An exit code other than 0 fails the step.'),
    on: optional(
      oneOf('node', 'peer', 'leader', 'others', 'all'),
      'node',
      '`node`: the node that is set up, removed or acted on. `peer`: one working member; in `bootstrap`, only the first node. `others`, `all`: the running members without or with that node, one after the other.',
    ),
    user: user('the script'),
    save: optional(variableName, null, 'A variable that has the output of this step in the later steps of the run.'),
    retry: optional(
      shortOrLong(truth, texts),
      false,
      'Repeats the step after a failure, until `timeout`. With a list: only if its output contains one of the texts.',
    ),
    timeout: optional(integer(1, 3600, 'seconds'), 60, 'The step fails after this time.'),
  },
  {
    synonyms: {
      name: 'title',
      command: 'run',
      cmd: 'run',
      script: 'run',
      shell: 'run',
      register: 'save',
      retries: 'retry',
    },
  },
);

const steps = (least?: 1) => listOf(step, 'a list of steps', { most: 40, ...(least && { least }) });

const service = section(
  'a service',
  {
    run: required(script, 'Runs the server in the foreground. End with `exec PROGRAM`, so that signals reach it.'),
    user: user('the server'),
  },
  { synonyms: { command: 'run', exec: 'run', ExecStart: 'run' } },
);

const roleWord = line(24);
const words = section('`words`', {
  leader: optional(roleWord, null, 'The copy that takes the writes. Default: `leader`, or `primary` for that kind.'),
  leaders: optional(roleWord, null, 'Its plural, if that is irregular.'),
  follower: optional(roleWord, null, 'Any other copy. Default: `follower`, or `replica` for the kind `primary`.'),
  term: optional(roleWord, null, 'What counts the leaders, e.g. `epoch`. Default: `term`.'),
  id: optional(roleWord, null, 'The heading for the id of a server. Default: `Server ID`.'),
});

function wordsOf(kind: FileDatabase['kind'], given: typeof words.blank): RoleWords {
  const leader = given.leader ?? (kind === 'primary' ? 'primary' : raftWords.leader);
  const term = given.term ?? raftWords.term;
  return {
    leader,
    leaders: given.leaders ?? `${leader.replace(/(?<=[^aeiou])y$/, 'ie')}s`,
    follower: given.follower ?? (kind === 'primary' ? 'replica' : raftWords.follower),
    term,
    inTerm: `${term === 'timeline' ? 'on' : 'in'} ${term}`,
    id: given.id ?? raftWords.id,
  };
}

const ports = section('the `ports` of a database', {
  peers: required(port, 'The TCP port for elections and replication.'),
  clients: optional(port, null, 'The TCP port for clients.'),
});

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

const promotedBy = section('`promotedBy`', {
  title: required(line(40), 'The program that promotes a follower.'),
  needs: optional(name, null, 'The `majority` database without whose quorum it promotes nothing.'),
});

const database = section(
  'a database',
  {
    kind: required(
      oneOf('majority', 'primary'),
      '`majority` if its members vote, or `primary` if one copy takes the writes and a program or a person promotes another.',
    ),
    status: required(script, 'Prints the status line of this node. It runs once a second while somebody looks.'),
    title: optional(line(40), null, 'Its name on the screen. Default: its id.'),
    short: optional(line(16), null, 'Its name on the cards of nodes. Default: the title.'),
    label: optional(line(24), null, 'How it replicates, e.g. `Raft`. Default: its kind.'),
    service: optional(
      name,
      null,
      'The service that runs its server. Drills kill it, and tests stop it. Default: the one with the same name.',
    ),
    kill: optional(script, null, 'Kills its server with SIGKILL, if that is not the process of `service`.'),
    user: user('`status` and `kill`'),
    words: optional(words, words.blank, 'What the product calls its roles.'),
    ports: optional(
      shortOrLong(
        mapped(port, (one) => ({ peers: one, clients: one })),
        { ...ports, what: 'a map' },
      ),
      null,
      'For faults of single ports, captures and `forward`. One number if peers and clients use the same port.',
    ),
    leaderless: optional(truth, false, 'For `majority`: its members elect no leader.'),
    forwardsWrites: optional(truth, false, 'For `majority`: every server takes writes, and passes them to the leader.'),
    withoutQuorum: optional(
      oneOf('freezes'),
      null,
      'For `majority`: clients can still write without its quorum, but nothing is promoted.',
    ),
    promotedBy: optional(promotedBy, null, 'For `primary`: the program that promotes. Without it, a person does.'),
    promote: optional(name, null, 'For `primary` without `promotedBy`: the action that promotes its node.'),
  },
  { synonyms: { type: 'kind', name: 'title', port: 'ports', healthcheck: 'status', probe: 'status' } },
);

function databaseOf([id, written]: readonly [string, typeof database.blank]): FileDatabase {
  const { kind } = written;
  const title = written.title ?? id;
  return {
    ...written,
    id,
    title,
    short: written.short ?? title,
    label: written.label ?? kind,
    words: wordsOf(kind, written.words),
  };
}

const portName = word('port', /^[1-9]\d{0,4}(?:\/(?:tcp|udp))?$/, 'a number, e.g. `8008` or `7946/udp`');

const portOf = ([key, name]: readonly [string, string]): FilePort => ({
  port: Number.parseInt(key),
  transport: key.endsWith('/udp') ? 'UDP' : 'TCP',
  name,
});

const path = word(
  'path',
  /^(?:\/[\w@+-][\w.@+-]{0,99}){1,12}$/,
  'an absolute path of one file, e.g. `/var/log/server.log`',
);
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
      oneOf('server', 'old primary'),
      null,
      'Quorate offers it as the repair of a stopped `server`, or of an `old primary`, which must follow `$leader` afterwards.',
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
  failover: optional(integer(3, 600, 'seconds'), 30, 'Writes work again within this time after the leader is lost.'),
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
  user: user('these scripts'),
});

const values = mapped(mapOf(variableName, settingValue, 'values by name', { most: 30 }), (all) =>
  Object.fromEntries(all),
);
const expectation = numberOr(integer(0, nodeLimits.usual - 1), oneOf('followers', 'no-writes', 'split'));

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
      oneOf('leader', 'follower', 'followers', 'all'),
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
    name: required(name, 'What `quorate deploy` and lab files call it.'),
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
      integer(memoryLimits.min, memoryLimits.max),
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
    actions: optional(mapOf(name, action, 'actions by id', { most: 40 }), [], 'Entries for menus and `quorate do`.'),
    canary: optional(canary, null, 'The test client. Drills, proofs, experiments and `quorate recipe test` need it.'),
    tests: optional(listOf(test, 'a list of tests', { most: 30 }), [], 'More states for `quorate recipe test`.'),
    console: optional(
      listOf(line(300), 'a list of commands', { most: 12 }),
      [],
      'Commands that the side panel suggests.',
    ),
    connect: optional(
      listOf(connection, 'a list', { most: 4 }),
      [],
      "How clients on the user's machine connect through `quorate forward`. The commands are shown, and never run.",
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
    extensions: true,
  },
);

/** The whole file. The values under `set` and `with` of its tests are still texts. */
export const recipeShape: Shape<RecipeFile> = mapped(recipe, (written): RecipeFile => {
  const title = written.title ?? written.name;
  const serviceLike = (id: string) => (written.services.some(([name]) => name === id) ? id : null);
  const databases = written.databases
    .map(databaseOf)
    .map((one) => ({ ...one, service: one.service ?? serviceLike(one.id) }));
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
    ports: written.ports.map(portOf),
    logs: written.logs.map(([name, one]) => ({ name, ...one })),
    founders: written.founders ?? (written.join.length === 0 ? 'all' : 'first'),
    actions: written.actions.map(([id, one]): FileAction => ({ id, ...one })),
    canary: written.canary && { ...written.canary, database: written.canary.database ?? databases[0]?.id ?? '' },
  };
});
