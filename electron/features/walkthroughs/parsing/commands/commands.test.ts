import { describe, expect, it } from 'vitest';
import { parseSingleStepWalkthrough } from '../../../../../test/fakes/walkthroughs/read.ts';

const fence = (info: string, text: string) => `'''${info}\n${text}\n'''\n`;

describe('a command is read as it is meant', () => {
  it.each([
    ['node-1', 'ls', 'ls'],
    ['bash node-1 title="a b" {1,3} showLineNumbers', 'ls', 'ls'],
    ['{.bash #first node=node-1}', 'ls', 'ls'],
    ['bash:node-1', 'ls', 'ls'],
    ['bash node-1', '$ ls\n$ pwd', 'ls\npwd'],
    ['console node-1', '# my-tool run', 'my-tool run'],
    ['bash node-1', '# ovn-nbctl show', 'ovn-nbctl show'],
    ['console node-1', '# ovn-nbctl ls-list\n1a2b (web)', 'ovn-nbctl ls-list'],
    ['console node-1', 'root@node-1:~# ls \\\n  -l\ntotal 0', 'ls \\\n  -l'],
    ['console node-1', '[root@server ~]# cat <<EOF\n> $ a\n> EOF\nb', 'cat <<EOF\n$ a\nEOF'],
    ['bash node-1', '# Lists the files\nls', '# Lists the files\nls'],
    ['bash node-1', 'sudo -u postgres id | sudo tee a', 'sudo -u postgres id | sudo tee a'],
    ['console node-1', '➜  ~ ls', 'ls'],
    ['console node-1', '$ diff a b\n> rm a', 'diff a b'],
    ['console node-1', '$ for i in 1 2\n> do echo $i\n> done\n1', 'for i in 1 2\ndo echo $i\ndone'],
    ['console node-1', '$ if true; then\n  ls\nfi\na', 'if true; then\n  ls\nfi'],
    [
      'bash node-1',
      "echo $((a<<b)) $HOME $PGDATA | awk '{print $n}'",
      "echo $((a<<b)) $HOME $PGDATA | awk '{print $n}'",
    ],
    ['bash node-1', 'echo "“a” – <b>" it’s', 'echo "“a” – <b>" it’s'],
    ['bash node-1', "cat <<'END'\n<name> it's\n# ls\nEND", "cat <<'END'\n<name> it's\n# ls\nEND"],
    ['yaml node-1', 'cat > a <<EOF\nkey: 1\nEOF', 'cat > a <<EOF\nkey: 1\nEOF'],
  ])('%s: %j', (info, text, typed) => {
    expect(parseSingleStepWalkthrough(fence(info, text))).toMatchObject({
      mistakes: [],
      warnings: [],
      commands: [`node-1$ ${typed}`],
    });
  });

  it('without the comments of a file that it printed', () => {
    expect(parseSingleStepWalkthrough(fence('console node-1', '$ cat a\n# rm this line'))).toMatchObject({
      commands: ['node-1$ cat a'],
      warnings: [expect.stringMatching(/^12: This line is a comment/)],
    });
  });

  it('with a variable of the shell that is similar to a saved one', () => {
    const body = fence('bash node-1 save=pid', 'ls') + fence('bash node-1', 'echo $PWD $IP');
    expect(parseSingleStepWalkthrough(body)).toMatchObject({ mistakes: [], warnings: [] });
  });

  it('on a node that was removed and added again', () => {
    const own = fence('bash quorate', 'quorate member remove $lab node-3\nquorate member add $lab');
    expect(parseSingleStepWalkthrough(own + fence('bash node-3', 'ls'))).toMatchObject({ mistakes: [], warnings: [] });
    expect(parseSingleStepWalkthrough(own + fence('bash node-4', 'ls')).mistakes).toEqual([
      expect.stringContaining('no node "node-4"'),
    ]);
  });

  it('with what it printed as a sample, and `save` for the last one', () => {
    expect(parseSingleStepWalkthrough(fence('console node-2 save=id', '$ ls\na\n\nb\n$ id')).blocks).toMatchObject([
      { text: 'ls', save: null, line: 10 },
      { type: 'sample', text: 'a\n\nb' },
      { text: 'id', save: 'id', line: 15 },
    ]);
  });

  it.each([
    ['sql', 'create table t (a int);', 'psql -c "create table t (a int);"'],
    ['bash', 'SELECT 1;', 'psql -c "SELECT 1;"'],
    ['sql', 'SELECT 1;\n\\dt', "psql -v ON_ERROR_STOP=1 <<'SQL'\nSELECT 1;\n\\dt\nSQL"],
    ['console', 'shop=# SELECT 1;\n 1\n(1 row)', 'psql -d shop -c "SELECT 1;"'],
    ['sql', 'psql -c "SELECT 1"', 'psql -c "SELECT 1"'],
    ['bash', 'truncate -s 0 a', 'truncate -s 0 a'],
  ])('SQL in %s: %j', (language, text, typed) => {
    expect(parseSingleStepWalkthrough(fence(`${language} node-1`, text), { recipe: 'postgres' }).commands).toEqual([
      `node-1$ ${typed}`,
    ]);
  });

  it('SQL whose output is saved, without its table', () => {
    expect(
      parseSingleStepWalkthrough(fence('sql node-1 save=count', 'SELECT 1;'), { recipe: 'postgres' }).commands,
    ).toEqual(['node-1$ psql -qAt -c "SELECT 1;"']);
  });

  it('on the default node, unless its language or its prompt says otherwise', () => {
    const body = [
      fence('bash', 'ls'),
      fence('yaml', 'a: 1'),
      fence('', 'root@node-3:~# id'),
      fence('sh', 'quorate kill $lab node-1'),
      "'''\npwd\n'''{{exec}}\n\nThen `date`{{exec}}, not `this`{{copy}}.\n",
      fence('bash', 'ls <folder>'),
    ].join('\n');
    expect(parseSingleStepWalkthrough(body, { front: 'node: node-2' })).toMatchObject({
      commands: ['node-2$ ls', 'node-3$ id', '$ quorate kill $lab node-1', 'node-2$ pwd', 'node-2$ date'],
      warnings: [expect.stringMatching(/^33: .*`<folder>`.*only shown/)],
    });
  });

  it('if it is indented and begins with a well-known program, on the default node', () => {
    expect(
      parseSingleStepWalkthrough('    lxc list\n\nIt prints:\n\n    Nothing\n', { front: 'node: node-1' }).commands,
    ).toEqual(['node-1$ lxc list']);
  });

  it('with the quotes of a shell in commands of Quorate, one in each line', () => {
    const text = `quorate do "$lab" failure-domain node-1 --set domain="rack 1" # why\nquorate reconnect \${lab} node-2`;
    expect(parseSingleStepWalkthrough(fence('bash quorate', text), { recipe: 'lxd' }).blocks).toMatchObject([
      { action: { id: 'failure-domain', settings: { domain: 'rack 1' } } },
      { action: { verb: 'node', action: 'reconnect', node: 'node-2' } },
    ]);
  });
});

describe('what cannot work is a mistake in its line', () => {
  it.each([
    [fence('bash node-1', 'ls\necho “a”'), /^12: .*curly quote/],
    [fence('bash node-1', 'ls –l'), /^11: .*long dash/],
    [fence('bash node-1', 'ls\u00a0-l'), /^11: .*U\+00A0/],
    [fence('bash node-1', 'ls #\x1b[2K'), /^11: .*control character U\+001B/],
    [fence('bash node-1', 'ls\n$ pwd'), /^12: This line has a prompt/],
    [fence('bash node-1', '# Nothing yet'), /^10: .*only comments/],
    [fence('bash node-1', 'quorate kill $lab node-1'), /^11: The nodes have no `quorate`/],
    [fence('console node-1', 'root@node-2:~# ls'), /^11: This prompt is of node-2/],
    [fence('sql node-1', 'SELECT 1;'), /^10: This is SQL/],
    [fence('yaml node-1', 'key: value'), /^10: This is yaml/],
    [fence('node1', 'ls'), /^10: There is no node "node1"/],
    [fence('bash leader', 'ls'), /^10: A block needs the name of a node/],
    [fence('bash all', 'ls'), /^10: There is no node "all"/],
    [fence('bash node-1 node-2', 'ls'), /^10: A command runs on one node/],
    [fence('bash node-1 fail', 'ls'), /^10: "fail" is not an option/],
    [fence('bash node-1 sav=a', 'ls'), /^10: "sav=a" is not an option/],
    [fence('bash node-1 [fails]', 'ls'), /^10: "\[fails\]" is not an option/],
    [fence('bash node-1', 'ssh <user@host>'), /^11: The shell reads `<user@host>`/],
    [fence('bash node-1', 'ip route add <net>/24'), /^11: The shell reads `<net>`/],
    [fence('bash node-1', 'ls && quorate kill $lab'), /^11: The nodes have no `quorate`/],
    [fence('bash fails', 'ls'), /^10: This command names no node/],
    ['`ls`{{exec}}', /^10: This command names no node/],
    ["'''\nout\n\n## Two\n", /^10: This fence is not closed/],
    [
      `'''bash node-1\nls\n\n${fence('bash node-2', 'pwd')}`,
      /^10: This fence is not closed, so it goes on past line 13/,
    ],
    ["'''bash node-1\nls'''\n", /^10: This fence is not closed/],
    ["'''bash node-1 ls'''\n", /^10: This is not read as the start of a command/],
    ['´´´bash node-1\nls\n´´´\n', /^10: This is not read as the start/],
    ["    '''bash node-1\n    ls\n    '''\n", /^10: This is not read as the start/],
    ['<!-- later\n\nText', /^10: This `<!--` is not closed/],
    [fence('bash quorate', 'quorate drill $lab pause node-2'), /^10: .*`--fault pause --target node-2`/],
    [fence('bash quorate', 'quorate drill $lab --target node-9'), /^10: There is no node "node-9"/],
    [fence('bash quorate', 'quorate drill $lab --fault kill --fault cut'), /^10: `--fault` appears twice/],
    [fence('bash quorate', 'quorate member add $lab node-7'), /^10: .*no place for "node-7"/],
    [fence('bash quorate', 'quorate kill $lab node-1 && ls'), /^10: .*cannot have "&&"/],
    [fence('bash quorate', 'quorate do $lab election-timer --set 2000'), /^10: "2000" is not a setting/],
  ])('%j', (body, mistake) => {
    expect(parseSingleStepWalkthrough(body).mistakes).toEqual([expect.stringMatching(mistake)]);
  });
});

describe('what looks like a command and does not run gets a warning', () => {
  it.each([
    [fence('bash', 'ls'), /^10: This block names no node/],
    [fence('', 'ovn-nbctl show'), /^10: This block names no node/],
    ['    $ ls\n', /^10: This block names no node/],
    ['$ ovn-nbctl show\n', /^10: This looks like a command/],
    [fence('bash node-1', 'ls\n# ovn-nbctl show'), /^12: This line is a comment/],
    [fence('console node-1', '$ ls\novn-nbctl show'), /^12: This line has no prompt/],
    [fence('bash node-1', '> ovn-nbctl show'), /^10: `>` is not read as a prompt/],
    [fence('bash node-1', 'ls \\ \n  -l'), /^10: A space after/],
    [fence('bash node-1', 'cat <<EOF\na\nEOF '), /^10: This command lacks its closing EOF/],
    [fence('bash node-1', 'ls |'), /^10: This command lacks its next line/],
    [fence('bash node-1', 'while true; do ls'), /^10: This command lacks its closing done/],
    [fence('bash node-1', 'join "$token"'), /^10: No earlier command saves \$token/],
    [fence('bash node-1', 'IP=1') + fence('bash node-1', 'ping $IP'), /^13: \$IP is set by another command/],
    [fence('bash node-1 user=postgres', 'id'), /^10: "user=postgres" has no effect/],
    [
      fence('bash quorate', 'quorate member remove $lab node-3') + fence('bash node-3', 'ls'),
      /^13: An earlier command removes node-3/,
    ],
    ['##Two', /^10: This is not read as a step/],
    ["'''bash node-1\nls\n", /^10: This fence is not closed/],
  ])('%j', (body, warning) => {
    expect(parseSingleStepWalkthrough(body)).toMatchObject({
      mistakes: [],
      warnings: [expect.stringMatching(warning)],
    });
  });
});
