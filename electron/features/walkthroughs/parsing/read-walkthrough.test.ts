import { describe, expect, it } from 'vitest';
import { recipes } from '../../../products/index.ts';
import { formatProblemLine } from './problems.ts';
import { readWalkthrough } from './read-walkthrough.ts';

const head = (more = '') => `---\ntitle: Let a second node in\nminutes: 4\nrecipe: lxd\nnodes: 2\n${more}---\n`;

const example = `${head('settings: { form: false }\n')}
Learn what a join does.

## Start the cluster

On **node-1**, [which is here](#node-1):

\`\`\`bash node-1 save=token
lxc cluster add node-2
\`\`\`

- [ ] node-1 is a member \`members.node-1.status = ONLINE\`

<details><summary>Solution</summary>

\`\`\`bash node-2
join $token
\`\`\`

</details>

## How many nodes can this cluster lose?

- [x] None: a majority of two is two.
- [ ] One
`;

const read = (text: string) => readWalkthrough(text, recipes);
const problems = (text: string) => read(text).problems.map((problem) => formatProblemLine('a.md', problem));

describe('readWalkthrough', () => {
  it('reads front matter, summary, steps, commands, checks, solutions and questions', () => {
    const { walkthrough, problems: found } = read(example);
    expect(found).toEqual([]);
    expect(walkthrough).toMatchObject({
      title: 'Let a second node in',
      summary: 'Learn what a join does.',
      minutes: 4,
      needs: { recipe: 'lxd', nodes: 2, settings: { form: false } },
      steps: [
        {
          id: 'start-the-cluster',
          line: 11,
          blocks: [
            {
              type: 'paragraph',
              content: [
                { type: 'text', text: 'On ' },
                { type: 'strong' },
                { type: 'text', text: ', ' },
                { type: 'pointer', to: { kind: 'node', node: 'node-1' } },
                { type: 'text', text: ':' },
              ],
            },
            {
              type: 'command',
              node: 'node-1',
              text: 'lxc cluster add node-2',
              save: 'token',
              fails: false,
              volatile: false,
              action: null,
            },
            {
              type: 'checks',
              checks: [
                {
                  content: [{ type: 'text', text: 'node-1 is a member' }],
                  condition: 'members.node-1.status = ONLINE',
                  line: 19,
                },
              ],
            },
            { type: 'solution', blocks: [{ type: 'command', node: 'node-2', text: 'join $token' }] },
          ],
        },
        {
          id: 'how-many-nodes-can-this-cluster-lose',
          blocks: [
            {
              type: 'question',
              choices: [
                { right: true, content: [{ text: 'None' }], why: [{ text: 'A majority of two is two.' }] },
                { right: false, content: [{ text: 'One' }], why: null },
              ],
            },
          ],
        },
      ],
    });
  });

  it('reads files with the line ends of Windows', () => {
    expect(read(example.replaceAll('\n', '\r\n'))).toEqual(read(example));
  });

  it('reports every mistake at once, with its line and a suggestion', () => {
    const text = `---
title: Wrong
minutes: soon
recipe: lxd
nodes: 20
settings: { from: false }
node: 3
---

## One

Look at [node 9](#node-9), ![a picture](x.png) and <b>this</b>.

\`\`\`bash nod-1 save=token
lxc cluster add node-2
\`\`\`

\`\`\`bash quorate
quorate kil $lab node-1
\`\`\`

- [ ] It works
- [ ] It is there \`member.node-2\`
- [ ] It is online \`members.node-2.staus = ONLINE\`
- [ ] It runs \`node-7$ true\`

\`\`\`bash node-1
join $tokn
\`\`\`
`;
    expect(problems(text)).toEqual([
      expect.stringContaining('a.md:3:10: `minutes` must be a duration, not "soon".'),
      'a.md:5:8: `nodes` must be at most 9, not 20. Use 9',
      expect.stringMatching(/^a\.md:6:19: This recipe has no setting "from"\./),
      expect.stringMatching(/^a\.md:7:7: `node` is the node on which commands run/),
      expect.stringMatching(/^a\.md:12:9: "#node-9" does not name anything on the screen\./),
      expect.stringMatching(/^a\.md:14:1: There is no node "nod-1"\./),
      'a.md:18:1: There is no command "kil". Did you mean "kill"?',
      expect.stringMatching(/^a\.md:22:1: This check has no condition\./),
      'a.md:23:19: There is no field "member". Did you mean "members"?',
      'a.md:24:20: There is no field "staus". Did you mean "status"?',
      expect.stringMatching(/^a\.md:25:15: There is no node "node-7"\./),
      'a.md:27:1: No earlier command saves $tokn. Did you mean $token?',
    ]);
  });

  it('refuses a check that no command fulfils', () => {
    expect(problems(`${head()}\n## One\n\n- [ ] It is there \`members.node-2\`\n`)).toEqual([
      expect.stringMatching(/^a\.md:10:1: No command fulfils this check\./),
    ]);
  });

  it('lets commands break the load balancer, which is not a member', () => {
    const kill = (recipe: string) =>
      `---\ntitle: A\nminutes: 1\nrecipe: ${recipe}\n---\n\n## One\n\n\`\`\`bash quorate\nquorate kill $lab balancer\n\`\`\`\n`;
    expect(problems(kill('ovn-pacemaker'))).toEqual([]);
    expect(problems(kill('lxd'))).toEqual([expect.stringMatching(/^a\.md:9:1: There is no node "balancer"\./)]);
  });

  it('does not complain about nodes if the recipe is unknown', () => {
    const one = '---\ntitle: A\nminutes: 1\nrecipe: nomad\n---\n\n## One\n\n```bash node-7\nls\n```\n';
    expect(problems(one)).toEqual([expect.stringContaining('There is no recipe "nomad"')]);
  });

  it('knows nodes that an earlier command adds', () => {
    const add = '```bash quorate\nquorate member add $lab\n```\n\n- [ ] It is there `members.node-3`\n';
    expect(problems(`${head()}\n## One\n\n${add}`)).toEqual([]);
  });

  it('knows the nodes and databases of a lab that replaces the first one', () => {
    const replace = (words: string, ...rest: readonly string[]) =>
      problems(`${head()}\n## One\n\n\`\`\`bash quorate\nquorate deploy ${words}\n\`\`\`\n${rest.join('\n')}`);
    const checks = ['', '- [ ] It leads `databases.nb.replicas.node-3.leads`', '- [ ] It is there `nodes.node-4`', ''];
    expect(replace('ovn-raft --name $lab --replace --nodes 3', ...checks)).toEqual([
      expect.stringMatching(/^a\.md:15:19: "nodes" has no "node-4"/),
    ]);
    expect(replace('ovn-rfat --name $lab --replace')).toEqual([expect.stringContaining('no recipe "ovn-rfat"')]);
    expect(replace('ovn-raft --name other')).toEqual([
      'a.md:10:1: Write it like this: `quorate deploy RECIPE --name $lab --replace`.',
    ]);
  });

  it('says what is missing in an empty file', () => {
    expect(problems('')).toEqual([
      'a.md:1:1: The file must begin with `---`, `title`, `minutes`, `recipe` and another `---`.',
      'a.md:1:1: There are no steps. Each step begins with a line `## Title`.',
    ]);
  });
});
