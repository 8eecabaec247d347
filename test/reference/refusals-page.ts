import type { RecipeInfo } from '../../shared/model/recipe.ts';
import { page, table } from './markdown.ts';
import { namesOf, type Names } from './names.ts';

/**
 * When a change is refused to keep data, or because links are cut.
 * @throws if it names an action that does not exist
 */
export const refusalsPage = (recipes: readonly RecipeInfo[]): string =>
  page('Refusals', [
    'These changes are refused before they stop or erase anything. [The headline and your data](../headline.md#your-data) has the rules behind them.',
    ...builtIn(namesOf(recipes)),
    ...folders,
    ...members,
    ...finish,
    ...oldPrimary,
    ...cutLinks,
  ]);

const builtIn = ({ action }: Names): readonly string[] => [
  '## Built-in recipes',
  table(
    ['recipe', 'change', 'needs `force` if'],
    [
      [
        '`postgres`, `openattic`',
        action('postgres', 'promote'),
        'a running node has commits that the standby lacks, the old primary has rows in unlogged tables, or the standby has `default_transaction_read_only`. With `others=false`, nothing is compared',
      ],
      ['', action('postgres', 'rejoin'), 'the node has commits that the primary lacks, or rows in unlogged tables'],
      [
        '`ovn-active-backup`',
        action('ovn-active-backup', 'promote'),
        'the active server has rows that the backup lacks, also in excluded tables. Without an active server: another backup has',
      ],
      ['', action('ovn-active-backup', 'repoint'), 'no server is active, and the new source lacks rows of this backup'],
      [
        '',
        `${action('ovn-active-backup', 'start-servers')}, starting a node`,
        'the file of a server is gone, and backups would copy its empty database',
      ],
      [
        '`ovn-pacemaker`',
        `${['move', 'standby', 'stop-cluster'].map((id) => action('ovn-pacemaker', id)).join(', ')}, removing the promoted node`,
        'a backup that Pacemaker could promote lacks rows',
      ],
      [
        '',
        `${['unstandby', 'start-cluster', 'cleanup'].map((id) => action('ovn-pacemaker', id)).join(', ')}, starting or adding a node`,
        'a constraint would promote the node that comes back, before it has copied the rows that it lacks',
      ],
      [
        '',
        '`heal`, `link`, `partition`, an experiment',
        'the same, for a node that is no longer cut off. With `--for`, and in an experiment: for one that would come back by itself',
      ],
      [
        '`postgres`, `openattic`, `ovn-active-backup`',
        'removing a node',
        'it has writes of its own. If it is down: it was a primary, or no server accepts writes. With PostgreSQL also after any promotion',
      ],
      ['`openattic`', 'removing a host', 'it has volumes'],
      [
        '`lxd`, `incus`',
        `removing a member, ${action('lxd', 'leave-raft-node')}`,
        'it has instances or custom volumes, or is down while no member can list them',
      ],
      [
        '',
        action('lxd', 'recover-quorum'),
        "a majority has stored a write that the survivor lacks, their copies cannot be read, or a lost member has instances or custom volumes. Heartbeats, and LXD's own warnings and operations, do not count",
      ],
    ],
  ),
  'The `promote` of `postgres` and `ovn-active-backup` compares again after it has stopped the writes, so it also accepts a copy that is complete but not connected. In `ovn-raft` and `microovn`, a majority has every acknowledged write, and a removal is refused if no majority would remain. There and in `lxd` and `incus`, removing a voter of another cluster needs `force`.',
];

const folders = [
  '## Recipe folders',
  'An action is refused according to its [`effect`](../own-recipes.md#actions-and-the-guard). The guard compares copies by the `index` of their status, or else by a write of the canary, which it removes again. With neither, connected followers are enough. Two copies that have both taken writes are only known to be equal by `canary.digest`. Data counts as on disk if a write of the canary changes a file outside `/var/log`.',
  'Bringing a node back is refused without `force` while the script `givenUp` says that the manager wants to replace the running primary.',
  table(
    ['removing a node', 'is refused'],
    [
      ['a database with votes has no quorum, or would have none afterwards', 'always'],
      [
        'it is the primary, and no follower can take over, a person promotes, or the recipe has no `leave`',
        'always. Otherwise its container stays until another node is the primary',
      ],
      ['writes need it as a follower', 'always'],
      ['it is one of several primaries, is in another cluster, or no other node is the primary', 'without `force`'],
      [
        "it does not replicate, or does not respond and was not seen as a follower. Under a manager: only if its `term` is older than the primary's, or unknown after a failover",
        'without `force`, unless the primary is known to have its writes',
      ],
    ],
  ),
  'With `force`, the steps of `leave` on the node itself are skipped, unless it has to hand over. Cancelling `quorate member add` also runs `leave` and `forget`.',
];

const members = [
  '## New members',
  '`member add` and `member replace` are refused before anything changes while a link is cut, a database has no quorum or no single primary, or a node that the join needs does not run. `force` does not change that. A retry or an undo never erases a new node whose vote the quorum needs.',
  table(
    ['recipe', 'also refused if', 'the new node gets'],
    [
      [
        '`etcd`',
        'another member is down or a learner, or the login fails',
        "the leader's `/etc/etcd.yaml` and `/etc/default/etcdctl`",
      ],
      [
        '`patroni`',
        'the same, Patroni is paused, or the replication login fails',
        'the same from the primary, its `.pgpass`, and its `config.yml` without the tags',
      ],
      [
        '`valkey`',
        'no known login may replicate',
        "the primary's settings and ACLs, also unsaved ones, without `replica-priority`; the settings of a working Sentinel",
      ],
      [
        '`postgres`',
        'the replication login fails, `pg_hba.conf` has no rule for the node, or too few WAL senders are free',
        "the primary's `/etc/postgresql/17/main`, and what `ALTER SYSTEM` has set",
      ],
      [
        '`ovn-raft`, `microovn`, `ovn-pacemaker`',
        'with Pacemaker, another member is down',
        'the `external-ids:ovn-*` on which all running chassis agree, except addresses, bridges and `ovn-cms-options`',
      ],
      [
        '`lxd`, `incus`',
        'an upgrade has not ended',
        "the cluster's settings, and a peer's member-specific settings of networks and listeners on all addresses. Its pools get the default `source`",
      ],
    ],
  ),
  '## A replacement or recovery that fails',
  'Repair the cause, and run `quorate finish`. The same holds after a cancel or a kill.',
  table(
    ['operation', 'keeps until it has succeeded', 'to go back instead'],
    [
      [
        '`member replace`',
        'the old disk, as the snapshot `old-NODE-…`',
        'Remove the new node, and restore that snapshot. Only the old node comes back, stopped. If it had to leave a cluster, it has its files but is no member',
      ],
      [
        '`recover-quorum`',
        'the lost nodes',
        'Start them. Once the survivor works alone, that needs `--force`, and the survivor has to be replaced',
      ],
    ],
  ),
  "So that the survivor takes writes, a recovery lowers Valkey's `min-replicas-to-write` and Sentinel's quorum, and turns off Patroni's `synchronous_mode_strict`. They return as new members join. It also clears the survivor's `nofailover`.",
];

const finish = [
  '## quorate finish',
  table(
    ['the lab has', '`finish`'],
    [
      ['passwords', 'keeps them'],
      [
        'stopped nodes',
        'starts them, but none if one would come back as a second primary, or make the others copy its empty or old data',
      ],
      ['a replica of a recipe folder that is set up but does not replicate', 'fails after 30 s, with the cause'],
      ['an LXD node with instances or volumes', 'does not reset it'],
      [
        'a stopped server in `ovn-active-backup`',
        'copies its file to `ovnnb_db.backup` (or `ovnsb`) before it can start as a backup, as `start-servers` does',
      ],
      [
        'a stopped virtual machine, whose files cannot be read',
        'refuses unless the first node is active, with PostgreSQL on timeline 1',
      ],
      [
        'a recipe folder in which a person promotes, and a stopped node',
        'refuses if another node than the first is the primary. If all nodes are stopped, it starts them',
      ],
      [
        'a recipe folder, and no node that has run all its steps',
        'goes on with the steps of `prepare` and `bootstrap` that have not succeeded',
      ],
      [
        'a node of a recipe folder whose `join` or removal was interrupted',
        'runs `leave`, replaces its container, and runs `forget`, `prepare` and `join`. It refuses if removing that node would need `force`, or if it does not respond',
      ],
      [
        'a node of a recipe folder that has run all its steps, but that the cluster no longer counts',
        'refuses. Remove the node, and add another',
      ],
    ],
  ),
];

const oldPrimary = [
  '## An old primary that is away',
  'Bringing it back as a standby is `rejoin`, or the action of a recipe folder with `repairs: old primary`.',
  table(
    ['recipe', 'the old primary', 'if it is refused'],
    [
      [
        '`postgres`, `openattic`, `ovn-active-backup`',
        'starts read-only. A paused one is killed first, so that it commits nothing that clients have sent meanwhile.',
        'it keeps its writes, and stays read-only or disconnected',
      ],
      [
        'a recipe folder',
        'starts or resumes as it was. Until the action has run, programs on the node itself, and `quorate forward`, can write to it',
        'it is stopped or paused again',
      ],
    ],
  ),
  'A stopped virtual machine starts as it was in every recipe, because its files cannot be changed. Quorate cannot read its role either, nor that of a stopped node of a recipe folder. If it has not seen such a node run, it only warns of a start while another node is the primary.',
];

const cutLinks = [
  '## Cut links',
  'Actions can go through a bridge, and past a cut of a single port.',
  table(
    ['change', 'across a partition'],
    [
      [
        'a promotion by hand',
        'lets the servers on its side follow, and leaves the others as they are. A primary over there keeps its role, and the first step says so',
      ],
      [
        '`promote` of a copy that is cut off alone while the others work together',
        'refused in the built-in recipes. `--set others=false` does it anyway',
      ],
      ['`rejoin`, `add-standby`, `repoint`, `demote`, `mend`', 'refused if the server cannot reach its new source'],
      [
        'any other action',
        'refused if it needs nodes on both sides, or a node that is cut off from its quorum. Commands for the whole cluster run on the side with the quorum',
      ],
      [
        'removing a node',
        'a node that is cut off from its quorum needs `--force`. Refused if the voters that are left could not reach each other',
      ],
      ['adding a node, `quorate finish`', 'refused while any link is cut'],
    ],
  ),
];
