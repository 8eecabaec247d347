import { describe, expect, it } from 'vitest';
import { parseCheckCondition } from '../checks/conditions.ts';
import { parseSingleStepWalkthrough } from '../../../../test/fakes/walkthroughs/read.ts';

/** What follows the command begins in line 14. */
const after = (text: string, recipe = 'ovn-raft') =>
  parseSingleStepWalkthrough(`'''bash node-1\nls\n'''\n\n${text}\n`, { recipe });
const check = 'It exists `logical.switches.web`';

describe('a box that is not read as a check is named with its line', () => {
  const spellings = [
    '- []',
    '-[ ]',
    '- [  ]',
    '[ ]',
    '- \\[ \\]',
    '- ☐',
    '* ( )',
    '1. [_]',
    '- [x]',
    '    - [ ]',
    '### [ ]',
  ];
  it.each([
    ...spellings.map((box) => `${box} ${check}`),
    `- [ ]${check}`,
    `| [ ] ${check} |\n|-|`,
    `Then: [ ] ${check}`,
  ])('%j', (text) => expect(after(text).mistakes).toEqual([expect.stringMatching(/^14: /)]));

  it('in a solution', () => {
    expect(after(`<details><summary>Solution</summary>\n- [ ] ${check}\n</details>`).mistakes).toEqual([
      expect.stringMatching(/^15: A check cannot be folded away/),
    ]);
  });

  it.each([`- ${check}`, `- [o] ${check}`, `- [] Yes`, `'''text\n- [ ] ${check}\n'''`])('as a warning: %j', (text) => {
    expect(after(text)).toMatchObject({ mistakes: [], warnings: [expect.stringMatching(/^1[45]: /)] });
  });

  it('but not in a comment, or in an example of Markdown', () => {
    const text = `<!--\n- [ ] ${check}\n-->\n\n'''markdown\n- [ ] ${check}\n'''`;
    expect(after(text)).toMatchObject({ mistakes: [], warnings: [] });
  });
});

it('keeps checks and questions apart that only an empty line separates', () => {
  expect(after(`- [ ] ${check}.\n\n- [x] Yes\n- [ ] No\n\n- [ ] One\n- [x] Two`).blocks.slice(1)).toMatchObject([
    { type: 'checks', checks: [{ condition: 'logical.switches.web' }] },
    { type: 'question', choices: [{ right: true }, { right: false }] },
    { type: 'question', choices: [{ right: false }, { right: true }] },
  ]);
  expect(after('- [x] Yes\n\n- [ ] No').blocks.slice(1)).toMatchObject([{ choices: [{}, {}] }]);
});

describe('conditions', () => {
  it.each(['== stopped', "= 'stopped'", '="stopped"'])('understand %s', (comparison) => {
    expect(parseCheckCondition(`nodes.node-1.state ${comparison}`)).toMatchObject({
      comparison: { operator: '=', value: 'stopped' },
    });
  });

  it.each([
    ['nodes.node-1.state = stopped and nodes.node-2.state = stopped', 'one condition'],
    ['members.node-1 or members.node-2', 'one condition'],
    ['nodes.node-1.state = stopped or paused', 'is never "stopped or paused"'],
    ['nodes.node-1.state = stoped', 'Did you mean "stopped"?'],
    ['nodes[state=down] = 1', 'is never "down"'],
    ['nodes[state!=running] = 1', 'A filter'],
    ['nodes.node-1.state <> running', '"<>" is not an operator'],
    ['databases.nb.quorum.voters => 2', '"=>" is not an operator'],
    ['databases.nb.quorum.voters = two', 'is a number'],
    ['databases.nb.quorum.leader != node1', 'There is no node "node1"'],
    ['nodes.node-1.state > 1', 'is not a number'],
    ['nodes.node-1.cut = yes', 'Available: true, false'],
    ['nodes.node-1 = stopped', 'has no value of its own'],
    ['nodes.node-1.state = “stopped”', 'is not one value'],
    ['node-1$ grep –q a b', 'long dash'],
    ['not warnings.database/spilt', 'Did you mean "database/split"?'],
    ['warnings[code=replica/behnd] = 0', 'Did you mean "replica/behind"?'],
    ['warnings[database=north] = 0', 'is never "north"'],
    ['nodes.node-1[state=stopped]', 'cannot have a filter'],
    ['nodes.node-1.answers = true', 'answers.answers'],
    ['nodes.node-1.services = ovn', 'is a list'],
    ['nodes.node-1.state = none', 'is never "none"'],
    ['databases.nb.replicas.node-1.sync.lag.bytes = 1kB', 'is a number'],
    ['logical.switches.$name', 'not a name of `find`'],
    ['request.settings.transprt = ssl', 'has no setting "transprt"'],
    ['tunnels.node-1', 'have no names'],
    ['node-1$ grep "a b', 'lacks its closing "'],
    ['test -e a', 'is not a condition'],
    ['constructor', 'There is no field'],
  ])('refuse %s', (condition, words) => {
    expect(after(`- [ ] Done \`${condition}\``).mistakes).toEqual([expect.stringContaining(words)]);
  });

  it.each([
    ['nodes.node-1.state', 'always has a value'],
    ['nodes[state=stopped]', 'exists even if it is empty'],
    ['node-1$ # ls', 'always done'],
    ['nodes.node-1.answers', 'is always there'],
  ])('only warn of %s, which is always true and was accepted by the releases', (condition, words) => {
    expect(after(`- [ ] Done \`${condition}\``)).toMatchObject({
      mistakes: [],
      warnings: [expect.stringContaining(words)],
    });
  });

  it.each(['not warnings.replica/cannot-write', 'warnings.node-2', 'tunnels[from=node-1].*.state = up'])(
    'accept %s',
    (condition) => expect(after(`- [ ] Done \`${condition}\``)).toMatchObject({ mistakes: [], warnings: [] }),
  );

  it('refuse OVN in a lab without it, and two conditions in one check', () => {
    expect(after(`- [ ] ${check}`, 'lxd').mistakes).toEqual([expect.stringContaining('has no logical network')]);
    expect(after(`- [ ] ${check} and \`members.node-1\``).mistakes).toEqual([expect.stringContaining('Only the last')]);
  });

  it("warn of a product's word that is misspelt", () => {
    expect(after('- [ ] Up `members.node-1.status = onlin`', 'lxd').warnings).toEqual([
      expect.stringMatching(/^14: .*Did you mean "online"/),
    ]);
  });
});
