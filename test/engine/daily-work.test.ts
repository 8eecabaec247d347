import { once } from 'node:events';
import { readdirSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import {
  runConnectionCommands,
  testCopyCommand,
  expectQuorateOutput,
  openForward,
  setUpUserFolder,
} from './daily-work.ts';
import { buildCli, quorate, startQuorate } from './quorate.ts';

const lab = `daily-${process.pid}`;
const user = setUpUserFolder();
const { at, bash } = user;
const sh = (line: string, node = 'node-1') => expectQuorateOutput('exec', '-n', lab, node, '--', 'sh', '-c', line);

beforeAll(async () => {
  await buildCli();
  await expectQuorateOutput('deploy', 'ovn-raft', '--name', lab, '--set', 'demo=false');
}, 300_000);
afterAll(() => quorate('destroy', lab, '--yes'), 120_000);

describe('exec', () => {
  it('passes on more input than the node has memory, to a command that starts to read late', async () => {
    expect(await bash(`head -c 400M /dev/zero | quorate exec ${lab} node-1 -- sh -c 'sleep 5; wc -c'`)).toBe(
      '419430400\n',
    );
  }, 240_000);

  it('leaves the input of a loop alone with -n', async () => {
    const loop = `printf 'node-1\\nnode-2\\n' | while read node; do quorate exec -n ${lab} $node hostname; done`;
    expect(await bash(loop)).toBe('node-1\nnode-2\n');
  });
});

describe('cp', () => {
  testCopyCommand(lab, user);

  it('leaves nothing behind if it is killed, and the target as it was', async () => {
    // The copy waits at the pipe, which has no reader. By then there is a draft of the file before it.
    await bash(
      'mkdir -p killed/from killed/to; echo new | tee killed/from/a >killed/from/z; echo old >killed/to/a; mkfifo killed/to/z',
    );
    await expectQuorateOutput('cp', lab, at('killed'), 'node-1:/root');
    const out = startQuorate(['cp', lab, 'node-1:/root/killed/from/.', at('killed', 'to')]);
    await expect.poll(() => readdirSync(at('killed', 'to')).length, { timeout: 60_000 }).toBe(3);
    out.child.kill('SIGKILL');
    await expect.poll(() => bash('ls -A killed/to; cat killed/to/a'), { timeout: 30_000 }).toBe('a\nz\nold\n');

    const intoPipe = async () => {
      const into = startQuorate(['cp', lab, `${at('killed', 'from')}/.`, 'node-1:/root/killed/to']);
      await sh('until ls /root/killed/to/.quorate-cp-*/0; do sleep 0.05; done 2>&1');
      return into;
    };
    const left = () => sh('ls -A /root/killed/to; cat /root/killed/to/a; ls -A /var/tmp | grep quorate; true');
    (await intoPipe()).child.kill('SIGKILL');
    await expect.poll(left, { timeout: 30_000 }).toBe('a\nz\nold\n');

    const { ended } = await intoPipe();
    await expectQuorateOutput('kill', lab, 'node-1');
    expect((await ended).stderr).toContain('node-1 stopped during the copy');
    await expectQuorateOutput('start', lab, 'node-1');
    expect(await left()).toBe('a\nz\nold\n');
    await expectQuorateOutput('wait', lab);
  }, 240_000);

  it('copies more than the memory of the node, in several parts, and its servers go on', async () => {
    const servers = () => sh('pgrep ovsdb-server');
    const before = await servers();
    const sum = await bash('seq 130000000 >large; cksum <large');
    await expectQuorateOutput('cp', lab, at('large'), 'node-1:/root');
    expect(await sh('cksum </root/large')).toBe(sum);
    await expectQuorateOutput('cp', lab, 'node-1:/root/large', at('large'));
    expect(await bash('cksum <large; rm large')).toBe(sum);
    await sh('rm /root/large');
    expect(await servers()).toBe(before);
  }, 240_000);
});

describe('forward', () => {
  it('reaches the leader, and the next one after a kill', async () => {
    const { port, child, ended } = await openForward(lab, 'leader', '6641:0');
    const leads = async () => {
      const select = {
        op: 'select',
        table: 'Database',
        where: [['name', '==', 'OVN_Northbound']],
        columns: ['leader'],
      };
      const socket = connect(port, '127.0.0.1');
      socket.write(JSON.stringify({ id: 1, method: 'transact', params: ['_Server', select] }));
      const [answer] = await once(socket, 'data');
      socket.destroy();
      return JSON.parse(String(answer)).result[0].rows[0].leader;
    };
    expect(await leads()).toBe(true);
    const { databases } = JSON.parse(await expectQuorateOutput('inspect', lab, '--json'));
    const { node } = databases[0].replicas.find((replica: { leads: boolean }) => replica.leads);
    await expectQuorateOutput('kill', lab, node);
    expect(await leads()).toBe(true);
    await expectQuorateOutput('start', lab, node);
    await expectQuorateOutput('wait', lab);
    child.kill('SIGINT');
    expect((await ended).exitCode).toBe(0);
    await expect.poll(() => sh('pgrep -c quorate-pipe; true', 'node-2')).toBe('0\n');
  }, 240_000);

  it('says that nothing listens in the node, and that a local port is in use', async () => {
    const { port, child, ended } = await openForward(lab, 'node-1', '9:0');
    const used = await openForward(lab, 'node-1', '6641:0');
    const taken = await quorate('forward', lab, 'node-1', `6641:${used.port}`);
    expect([taken.exitCode, taken.stderr]).toEqual([2, expect.stringContaining('is in use')]);
    await expect(text(connect(port, '127.0.0.1'))).rejects.toThrow('ECONNREFUSED');
    child.kill('SIGINT');
    expect((await ended).stderr).toContain('Nothing listens on port 9 of node-1');
  });
});

describe('the commands that inspect shows', () => {
  it('connect to both databases of OVN', async () => {
    await sh('ovn-nbctl --may-exist ls-add mine');
    expect(await runConnectionCommands(lab, user, 'OVN Northbound')).toContain('(mine)');
    expect(await runConnectionCommands(lab, user, 'OVN Southbound')).toContain('hostname: node-1');
  }, 120_000);

  it('connect with TLS, also twice', async () => {
    const secure = await deployed('ovn-raft', '--set', 'transport=ssl', '--set', 'demo=false');
    for (let time = 0; time < 2; time++)
      expect(await runConnectionCommands(secure, user, 'OVN Southbound')).toContain('hostname: node-1');
  }, 300_000);

  it('connect to PostgreSQL with a password that they do not show', async () => {
    const sql = await deployed('postgres');
    expect(await runConnectionCommands(sql, user, 'PostgreSQL', 'select current_user || 42')).toContain('app42');
    const password = await expectQuorateOutput('exec', '-n', sql, 'node-1', '--', 'sed', 's/.*://', '/root/.pgpass');
    expect(await expectQuorateOutput('inspect', sql, '--json')).not.toContain(password.trim());
  }, 300_000);

  async function deployed(recipe: string, ...options: string[]): Promise<string> {
    const name = `${lab}-b`;
    onTestFinished(async () => void (await quorate('destroy', name, '--yes')), 120_000);
    await expectQuorateOutput('deploy', recipe, '--name', name, '--nodes', '1', ...options);
    return name;
  }
});

it('apply adds a node and runs a new action once, and refuses what needs a new lab', async () => {
  const file = at('lab.quorate.yaml');
  const edited = `${(await expectQuorateOutput('export', lab)).replace('nodes: 3', 'nodes: 4')}then:\n  - do: remove-member\n    on: node-2\n`;
  writeFileSync(file, edited);
  expect((await quorate('deploy', file)).stderr).toMatch(/quorate apply .*--replace/);
  expect(await expectQuorateOutput('apply', file, '--yes')).toBe(
    '+ add 1 node\n+ run remove-member node-2 force=false\n',
  );
  expect(await expectQuorateOutput('apply', file)).toContain('does not differ');
  expect(await expectQuorateOutput('export', lab)).toBe(edited);
  writeFileSync(file, edited.replace('nodes: 4\n', ''));
  expect(await expectQuorateOutput('apply', file)).toContain('does not differ');
  writeFileSync(file, edited.replace('nodes: 4', 'nodes: 5\nmemoryMiB: 300'));
  const refused = await quorate('apply', file);
  expect([refused.exitCode, refused.stdout]).toEqual([
    2,
    expect.stringContaining('! memoryMiB: 256 in the lab, 300 in'),
  ]);
  expect(await expectQuorateOutput('export', lab)).toBe(edited);
}, 300_000);

it('libpq with the addresses of all nodes finds the new primary after a kill', async () => {
  const sql = `${lab}-b`;
  onTestFinished(async () => void (await quorate('destroy', sql, '--yes')), 120_000);
  await expectQuorateOutput('deploy', 'postgres', '--name', sql, '--nodes', '2');
  const { child, ended } = startQuorate(['forward', sql, 'all', '5432:0', '--json']);
  onTestFinished(async () => void (child.kill('SIGINT'), await ended));
  const map: { forwards: { node: string; address: string }[] } = JSON.parse(String(await once(child.stdout, 'data')));
  expect(map.forwards.map(({ node }) => node)).toEqual(['node-1', 'node-2']);
  const password = `$(quorate exec -n ${sql} node-2 -- sed -n 's/.*:app://p' /root/.pgpass)`;
  const url = `postgresql://app@${map.forwards.map(({ address }) => address).join(',')}/app?target_session_attrs=read-write`;
  const primary = () => bash(`PGPASSWORD=${password} psql '${url}' -Atc 'select inet_server_addr()'`);
  const first = await primary();
  await expectQuorateOutput('kill', sql, 'node-1');
  await expectQuorateOutput('do', sql, 'promote', 'node-2', '--yes');
  expect(await primary()).not.toBe(first);
}, 400_000);
