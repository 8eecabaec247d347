import { largestRecipeFile } from '../../electron/core/recipe-folders/format/recipe-file.ts';
import { variablesOf, type ScriptKind } from '../../electron/core/recipe-folders/format/variables.ts';
import { longestStatus, type Status } from '../../electron/core/recipe-folders/observe/status-line.ts';
import { explainNeeds, needNames, type Needs } from '../../electron/core/recipe-folders/privileges.ts';
import { folderLimits, type ReviewedPrivilege } from '../../shared/model/recipe-folder.ts';
import { code, page, size, table } from './markdown.ts';

const scripts: Readonly<Record<ScriptKind, string>> = {
  node: "services, `status`, `kill`, `holdWrites`, `releaseWrites`, `unreplicated`, `empty`, `install`, the canary's `digest`",
  data: '`save`, `check`, `prepare` and `load` of `data`',
  discard: '`discard` of `data`',
  file: '`lastWrite`',
  step: 'steps, `run` of a test',
  move: 'the moves of a trouble',
  client: "the canary's `prepare` and `list`",
  series: "the canary's `remove`",
  write: "the canary's `write` and `has`",
  probe: "the canary's `probe`",
};

const variables: Readonly<Record<(typeof variablesOf)[ScriptKind][number], string>> = {
  lab: 'the name of the lab',
  node: 'the name of the node, e.g. `node-2`',
  address: 'its IPv4 address',
  addresses:
    'the addresses of the members, with spaces between them: all planned nodes in `prepare`, and the founders in `bootstrap`. They include the node in `join` and `leave`, but not in `forget`',
  members: 'the same as `node-1=ADDRESS node-2=ADDRESS`',
  leader:
    "the leader of the canary's database, or of the first. Until the cluster is formed: the first node. Empty while there is none",
  leaderAddress: 'its address',
  follower: 'the first follower before the first move. `leader` is also the one of that moment',
  followerAddress: 'its address',
  other: 'the second follower',
  otherAddress: 'its address',
  drill: 'the name of a series of writes: lower-case letters, digits and dots',
  n: 'a number from 1 to below 2³¹. No pair of `drill` and `n` is written twice',
  server: 'the address of a server',
  file: 'the path of the file, or for `lastWrite` of the folder. What a script creates beside it is removed with it',
  work: 'a folder that the scripts of one save or load share in a node',
  add: '`true` with `--add`, otherwise `false`',
  loadId: 'for `load`: the same text on all members, and another one for each load',
};

const statusFields: Readonly<Record<keyof Status, string>> = {
  role: 'Required: `none` (not set up), `stopped`, `joining`, `learner` (has no vote yet), `candidate` (has no leader, or no group), `follower` or `leader`.',
  word: "The product's word for the role.",
  version:
    'The version that the running server reports, e.g. `3.5.16`. `upgrade` needs it. Without `upgrade`, only that of the main database is shown.',
  id: 'The id of the server, as a string, because JSON numbers lose digits.',
  cluster: 'The id of its cluster, as a string. A voter of another cluster is not counted.',
  term: 'A number. Of two leaders of a `majority`, the higher term counts.',
  index:
    "How far this copy is, in a number that all copies share. A follower is behind, and does not count, if it does not reach its leader's index within 5 s. Without it, Quorate sees no lag.",
  leader: 'Whom it follows: an id, an address, or the name of a node.',
  members:
    'For `majority`: a list of `{ address, id, votes, reachable }`. Each needs `address` or `id`. The address can also be a URL, or begin with the name of a node. A group that drops an absent member lists those that it has now. A voter does not count if its leader prints `reachable: false` for it.',
  needed: 'For `majority`: the votes that are needed, if that is not a majority of the members.',
  connected: 'For a follower of a `primary`, which requires it: whether it replicates.',
  passedOver: 'Why this follower would not be promoted or elected. A voter keeps its vote. It is not a warning.',
  needsFollowers: 'For a `primary`: the followers without which it refuses writes.',
  needsCandidates:
    'For a `primary` with `promotedBy`: the followers that must be left for one of them to be promoted, if that is more than 1.',
  failsafe:
    'For a `primary`: true while it goes on without the quorum of `promotedBy.needs`, because all other nodes respond. The lab can then lose no node.',
  outage:
    'Why clients cannot write, although there is a leader. For a follower of a `primary`, why they could not if it were promoted. In a database that `promotedBy.needs` names, it means that nothing can be promoted.',
  warning: 'Any other problem.',
  repair:
    'The id of the action that is offered for `outage` or `warning`, or `remove-member`, for which the node is replaced. In a split, if it names the action with `repairs: old primary`, that is offered for this node only.',
  facts: 'Labels with values, for the side panel.',
};

const everyNeed: Needs = Object.fromEntries(needNames.map((need) => [need, '']));

const levels: Readonly<Record<ReviewedPrivilege['level'], string>> = {
  usual: 'listed',
  network: 'highlighted',
  host: 'only in virtual machines, or with `--allow`',
};

const folder = [
  '## The folder',
  table(
    ['what', 'rule'],
    [
      [
        'size',
        `at most ${size(folderLimits.bytes)} and ${folderLimits.files} files and folders; from a browser ${size(folderLimits.uploadBytes)}. \`recipe.yaml\` and the Dockerfile have at most ${size(largestRecipeFile)} each`,
      ],
      ['left out', 'names that begin with `.`, such as `.git` and `.env`, and backups of editors (`NAME~`, `#NAME#`)'],
      [
        'links',
        'a link to a file in the folder counts as that file. Other links, pipes, sockets and devices are refused',
      ],
      ['text', 'loses its byte order mark and CRLF, so a folder has the same hash on every system'],
      [
        'scripts from Windows',
        'a file with `#!` or the ending `.sh` in UTF-16, or in Windows-1252 with CRLF, gets into the image as UTF-8 with LF',
      ],
      ['modes', 'scripts with `#!` and ELF programs are executable, and nothing else is'],
      [
        'the build',
        'gets all files except `recipe.yaml`, and `*.md` and `*.quorate.yaml` at the top. Its image is `quorate/own-NAME:HASH`',
      ],
      ['the review', 'only names binary files, texts above 128 KiB, and texts after the first 512 KiB'],
    ],
  ),
  'The last stage of the Dockerfile must be `FROM quorate/node`. Earlier stages can use any image.',
  table(
    ['refused in the Dockerfile', 'why'],
    [
      ['`VOLUME`', 'snapshots would miss the data'],
      [
        'labels `io.quorate.*`, or with a variable in their name',
        'containers inherit them, and they say which lab a node belongs to',
      ],
      ['`CMD`, `ENTRYPOINT`, a last `USER` other than root', "the node's supervisor has to start, as root"],
      ['options of `RUN`, here-documents, `ONBUILD`, `# escape=`', 'the builders of Docker and Podman differ in these'],
      ['`# with ../FOLDER`', 'it would add files from outside the folder'],
    ],
  ),
];

const cases = [
  '## Cases of the test',
  'A failure in the first three groups ends `quorate recipe test`. A recipe without a `canary` cannot pass. Services are stopped in the reverse order of the file, so list a service after those that it needs.',
  table(
    ['group', 'what has to hold'],
    [
      ['`file`', 'The image builds, `prepare` runs, and `bash -n` in the image accepts every script.'],
      [
        '`status`',
        'The role is `none` before `bootstrap`, valid on every node afterwards, and not `leader` or `follower` while the services are stopped. Output on stderr, and more than 50 ms of processor time, get a warning.',
      ],
      [
        '`canary`',
        'A write from each node reaches every copy and `list`, and another number does not. `remove` leaves other drills alone. With all servers stopped, `write` and `probe` fail.',
      ],
      [
        '`verdict`',
        'The headline is true in each of these states: healthy, also with the other value of each boolean setting and with five nodes; a majority killed, and a restart of the rest; a follower and the leader killed, paused, disconnected, and with each service stopped; each entry of `tests`, whose `expect` has to show within `canary.failover` and 10 s.',
      ],
      ['`troubles`', 'Each [trouble](troubles.md) is staged, and judged by [the laws](../headline.md#the-laws).'],
      [
        '`data`',
        'One follower is stalled by a delay while the others write. Each action runs, and the leader and that follower are removed. Each may be refused, but no acknowledged write may be lost. A refused action runs again in a healthy lab. With `choosesNewest`, the primary is also killed.',
      ],
      [
        '`members`',
        'Only with `join`. A node joins. The leader, a dead node, and a node for which `leave` has run twice are removed, without losing a write. Then the kills of the healthy lab are repeated, which finds members that were never forgotten.',
      ],
      [
        '`lab`',
        'Writes work after all nodes were stopped and started, and after a snapshot was restored. An action with `repairs: quorum` runs first, if it is offered. An alarm during the snapshot gets a warning. A destroy leaves nothing.',
      ],
    ],
  ),
  'A headline counts as a claim once it has stayed the same for 3 s. The test then kills the leader, and each kind of follower. If the lab "can lose any k nodes", it also kills k and k + 1 at once. A server can go on for a while after it has lost its quorum, so unless the leader was lost, only writes in the last third of `canary.failover` count. The same kill in two cases runs once, and a lab that does not recover by itself is replaced, with a warning.',
  table(
    ['the headline said', 'the case', 'if'],
    [
      ['writes go on', 'fails', 'no write works within `canary.failover`, or an earlier write is gone'],
      ['writes stop', 'gets a warning', 'a write works in the last third of `canary.failover`'],
      [
        'anything',
        'fails',
        'an acknowledged write is on no node, or does not reach a copy that the headline counts on; or the headline afterwards says that clients can write, and they cannot',
      ],
      ['split', 'gets a warning', 'a write reaches all leaders'],
    ],
  ),
];

/** What the scripts of a recipe folder get and print, its privileges, its files, and the cases of its test. */
export const recipeScriptsPage = (): string =>
  page('Scripts, privileges and tests of a recipe', [
    '[Your own recipes](../own-recipes.md) shows how these work together with [the keys of `recipe.yaml`](recipe-format.md).',
    '## Variables',
    'Quorate never changes the text of a script. Values are environment variables, so quotes and `$(…)` in them stay text. Only arithmetic would evaluate them, so `validate` refuses texts and saved values in `$(( ))`.',
    table(
      ['variable', 'value'],
      Object.entries(variables).map(([name, value]) => [code(name), value]),
    ),
    table(
      ['script', 'gets'],
      (Object.keys(scripts) as ScriptKind[]).map((kind) => [scripts[kind], variablesOf[kind].map(code).join(', ')]),
    ),
    "All scripts also get the recipe's settings, and steps those of their action. A `save` reaches the later steps of its list, and also goes from `prepare` to `bootstrap` and `join`, and from `leave` to `forget`. Apart from `lab`, `node`, `address` and the recipe's settings, a step only gets the variables that its text names, so pass them to your programs as arguments.",
    '## Lines of the data scripts',
    'The scripts of `data` describe a file with these lines on stdout. If a script fails, the last line of its stderr is the reason.',
    table(
      ['line', 'meaning'],
      [
        ['`format TEXT`', 'the kind of file'],
        ['`has 12 keys`, `replaces 3 keys`', 'what the file brings, and what the lab loses; one line for each kind'],
        ['`left-out WHAT: WHY`', 'a part of the file that is not loaded'],
        ['`note SENTENCE`', 'anything else that the user should know'],
        ['`error FILE:LINE: MESSAGE`', 'an error that loses no data. `LINE` is 0 if the format has no lines'],
        ['`loss FILE:LINE: MESSAGE`', 'an error that loses data. The load then needs `--ignore-errors`'],
        ['`fix SENTENCE`', 'advice that is shown with a failure or a loss'],
        ['`memory MIB`, `disk MIB`', 'the memory limit and the free disk space that each node needs'],
        ['`progress TEXT`', 'what the script is doing now'],
      ],
    ),
    '## The status line',
    `One JSON object of at most ${size(longestStatus)}. Null and an empty string count as missing. An exit code other than 0, invalid JSON, or no line within 3 s make the node unknown. A field that the kind of the database has no use for gets the warning \`status/ignored\`.`,
    table(
      ['field', 'meaning'],
      Object.entries(statusFields).map(([name, meaning]) => [code(name), meaning]),
    ),
    '## Privileges',
    'Nodes get no capabilities apart from the `needs` of their recipe.',
    table(
      ['need', 'grants', 'in the review'],
      explainNeeds(everyNeed).map(({ need, text, level }) => [code(need), text, levels[level]]),
    ),
    ...folder,
    ...cases,
  ]);
