import { raftWords, type RoleWords } from '../../../../shared/model/database.ts';
import { name, path, port, user } from './common-keys.ts';
import type { FileDatabase } from './recipe-file.ts';
import { optional, required, section } from '../../../lib/files/shape/section.ts';
import { mapOf, mapped, shortOrLong } from '../../../lib/files/shape/shape.ts';
import { line, oneOf, script, truth, word } from '../../../lib/files/shape/values.ts';

const roleWord = line(24);
const words = section('`words`', {
  leader: optional(roleWord, null, 'The copy that takes the writes. Default: `leader`, or `primary` for that kind.'),
  leaders: optional(roleWord, null, 'Its plural, if that is irregular.'),
  follower: optional(roleWord, null, 'Any other copy. Default: `follower`, or `replica` for the kind `primary`.'),
  term: optional(roleWord, null, 'What counts the leaders, e.g. `epoch`. Default: `term`.'),
  id: optional(roleWord, null, 'The heading for the id of a server. Default: `Server ID`.'),
});

/** Completes the role names that a recipe gives with the defaults for its kind of database. */
function completeRoleWords(kind: FileDatabase['kind'], given: typeof words.blank): RoleWords {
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

const promotedBy = section('`promotedBy`', {
  title: required(line(40), 'The program that promotes a follower.'),
  needs: optional(name, null, 'The `majority` database without whose quorum it promotes nothing.'),
  choosesNewest: optional(
    truth,
    false,
    'It compares the copies, and never promotes one while it could promote a newer one. Otherwise one follower that does not replicate is enough to put the writes at risk.',
  ),
});

/** The schema of one entry under `databases` in `recipe.yaml`. The help texts become the reference manual. */
export const database = section(
  'a database',
  {
    kind: required(
      oneOf('majority', 'primary'),
      '`majority` if its members vote, or `primary` if one copy takes the writes and a program or a person promotes another.',
    ),
    status: required(script, 'Prints the status line of this node. It runs every second or two while somebody looks.'),
    title: optional(line(40), null, 'Its name on the screen. Default: its id.'),
    short: optional(line(16), null, 'Its name on the cards of nodes. Default: the title.'),
    label: optional(line(24), null, 'How it replicates, e.g. `Raft`. Default: its kind.'),
    service: optional(
      name,
      null,
      'The service that runs its server. Drills kill it, and tests stop it. Default: the one with the same name.',
    ),
    kill: optional(script, null, 'Kills its server with SIGKILL, if that is not the process of `service`.'),
    data: optional(
      path,
      null,
      'The folder with its files, for `quorate disk --wipe`. The test of the recipe then also wipes it, and fills its disk.',
    ),
    writtenBy: optional(
      word('program', /^[\w/][\w./-]{0,199}$/, 'a name or an absolute path'),
      null,
      "The server's program, if it changes `data` with `write` and syncs with `fsync`, and not through `mmap` or asynchronous I/O. Adds the setting `diskFaults`.",
    ),
    user: user('the scripts of this database, and the owner of `data`'),
    words: optional(words, words.blank, 'What the product calls its roles.'),
    ports: optional(
      shortOrLong(
        mapped(port, (one) => ({ peers: one, clients: one })),
        { ...ports, what: 'a map' },
      ),
      null,
      'For faults of single ports, captures and `forward`. One number if peers and clients use the same port.',
    ),
    leaderless: optional(
      truth,
      false,
      'For `majority`: its members elect no leader. A member of a working group prints the role `follower`, and one outside it `candidate` or `joining`.',
    ),
    forwardsWrites: optional(truth, false, 'For `majority`: every server takes writes, and passes them to the leader.'),
    withoutQuorum: optional(
      oneOf('freezes'),
      null,
      'For `majority`: clients can still write without its quorum, but nothing is promoted.',
    ),
    promotedBy: optional(promotedBy, null, 'For `primary`: the program that promotes. Without it, a person does.'),
    promote: optional(name, null, 'For `primary` without `promotedBy`: the action that promotes its node.'),
    holdWrites: optional(
      script,
      null,
      'With `promote`: makes the primary on this node acknowledge no more writes, while it can still be read. It runs before an old primary is compared and made to follow, and can run twice.',
    ),
    releaseWrites: optional(script, null, 'Undoes `holdWrites`, when the node follows or that was refused.'),
    unreplicated: optional(
      script,
      null,
      'For `primary`: prints a line for each part of the data on this node that no other copy gets, e.g. `the unlogged table app.cache`. Erasing it, or a change of that primary, then needs `force`.',
    ),
    onDisk: optional(
      mapOf(path, line(80), 'a map of paths', { least: 1, most: 8 }),
      null,
      'For `primary` whose server can start empty: files that show that it starts with its writes, each with the first words of a line, e.g. `/etc/server.conf: persist yes`. The last line with that first word counts. Otherwise a start that would empty the others, a stop of the last copy, and a snapshot need `force`.',
    ),
    givenUp: optional(
      script,
      null,
      'Runs on the primary, and prints why its manager wants to replace it, if so. Bringing a node back then needs `force`, since it could be promoted with old data.',
    ),
    empty: optional(
      script,
      null,
      'For `primary`: succeeds if the server on this node holds no data. Stopping it then needs no `force`, even if it saves nothing.',
    ),
    indexCounts: optional(oneOf('bytes'), null, 'The unit of `index`, for saying how much a copy lacks.'),
  },
  { synonyms: { type: 'kind', name: 'title', port: 'ports', healthcheck: 'status', probe: 'status' } },
);

/** Converts an entry of `databases` to a `FileDatabase`, filling in the defaults that depend on its id and kind. */
export function databaseOf([id, written]: readonly [string, typeof database.blank]): FileDatabase {
  const { kind } = written;
  const title = written.title ?? id;
  return {
    ...written,
    id,
    title,
    short: written.short ?? title,
    label: written.label ?? kind,
    data: written.data === null ? null : { path: written.data, user: written.user },
    words: completeRoleWords(kind, written.words),
  };
}
