import { viewFields } from '../../electron/walkthroughs/checks/view-facts.ts';
import { code, page, table } from './markdown.ts';

/** An entry of `viewFields`. */
type Field = true | 'any' | readonly string[] | { readonly items: Fields } | { readonly fields: Fields };
type Fields = Readonly<Record<string, Field | undefined>>;

/** A row with the plain fields of this object, then those of the objects in it. */
function rowsOf(path: string, fields: Fields): readonly (readonly string[])[] {
  const plain: string[] = [];
  const inner = Object.entries(fields).flatMap(([name, field]) => {
    const below = path === '' ? name : `${path}.${name}`;
    if (field === 'any') return [[code(below), 'any key']];
    if (typeof field === 'object' && 'items' in field) return rowsOf(`${below}.*`, field.items);
    if (typeof field === 'object' && 'fields' in field) return rowsOf(below, field.fields);
    plain.push(code(name));
    return [];
  });
  return plain.length === 0 ? inner : [[path === '' ? 'the lab' : code(path), plain.join(', ')], ...inner];
}

/** The forms of a condition, and every field that one can use. */
export const conditionsPage = (): string =>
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
    'Conditions can use these fields of [`quorate inspect --json`](inspect.md), and no others. They differ from it in three ways: each database has a `quorum`, `entities` is the list itself, and `links` has the faults of all networks.',
    table(['of', 'fields'], rowsOf('', viewFields)),
  ]);
