import { keyTable } from './json-pages.ts';
import type { JsonType } from './json-type.ts';
import { page, table } from './markdown.ts';

/** The forms of a condition, and how its fields differ from those of `inspect`. */
export const conditionsPage = (quorum: JsonType): string =>
  page('Conditions', [
    '[`quorate wait --for`](../labs.md#wait-for-a-state) and the [checks of walkthroughs](../writing-walkthroughs.md#checks) take one condition, without `and` or `or`. Items of a list are found by their name, id or node.',
    table(
      ['condition', 'true if'],
      [
        ['`members.node-2`', 'node-2 is a member'],
        ['`not members.node-2`', 'it is not'],
        ['`members.node-2.status = ONLINE`', 'the field has this value; also `==`, `!=`, `<`, `<=`, `>` and `>=`'],
        ['`members.*.status = ONLINE`', 'all members have it'],
        ['`members[status=ONLINE] >= 2`', 'at least two have it'],
        ['`databases.nb.quorum.canLose = 1`', 'the database can lose one node'],
        ['`verdict.margin >= 1`', 'the whole lab can lose any node, as its [headline](../headline.md) says'],
        ['`verdict.expendable.node-2`', 'this list of names has node-2, so the lab can lose it'],
        ['`config."cluster.max_voters" = 5`', 'the setting of the whole LXD or Incus cluster has this value'],
        ['`entities.web.state = Running`', 'the instance `web` is running'],
        ['`links = 0`', 'no link has a fault. Each item is one direction in one network'],
        ['`links[from=node-1][loss=100] >= 1`', 'something that node-1 sends is cut'],
        ['`not warnings.database/split`', 'the lab has no warning with this [code](warnings.md)'],
        [
          '`node-1$ test -e /root/done`',
          'the command succeeds on node-1. `wait` runs it once a second, for at most 15 s each time. Only this form can use saved outputs',
        ],
      ],
    ),
    "Values are compared without regard to case, and a field without a value equals `none`. A value that its field never has is a mistake. For words of the products, such as a member's status, it is a warning, and so is a check that is always true.",
    '## Fields',
    'Conditions can use every key of [`quorate inspect --json`](inspect.md) apart from `repairs`, `followUps` and `recipe`. A list that is missing counts as empty. Three things differ: `entities` is the list itself, `links` has the faults of all networks, each with its `network`, and each database has a `quorum`:',
    keyTable(quorum.keys ?? [], () => ''),
  ]);
