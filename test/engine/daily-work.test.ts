import { execFile } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { buildCli, cli, ownState, quorate, startQuorate } from './quorate.ts';

const lab = `daily-${process.pid}`;
const folder = mkdtempSync(join(tmpdir(), 'daily-'));
const at = (...names: string[]) => join(folder, ...names);

async function must(...words: string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await quorate(...words);
  expect(exitCode, stderr).toBe(0);
  return stdout;
}
const sh = (line: string, node = 'node-1') => must('exec', '-n', lab, node, '--', 'sh', '-c', line);

/** Runs a script in which `quorate` is a command. */
async function bash(script: string): Promise<string> {
  const env = { ...process.env, ...ownState, PATH: `${at('bin')}${delimiter}${process.env['PATH']}` };
  return (await promisify(execFile)('bash', ['-c', script], { env, cwd: folder })).stdout;
}

beforeAll(async () => {
  await buildCli();
  mkdirSync(at('bin'));
  writeFileSync(at('bin', 'quorate'), `#!/bin/sh\nexec '${process.execPath}' '${cli}' "$@"\n`, { mode: 0o755 });
  await must('deploy', 'ovn-raft', '--name', lab, '--set', 'demo=false');
}, 300_000);
afterAll(async () => {
  await quorate('destroy', lab, '--yes');
  rmSync(folder, { recursive: true });
}, 120_000);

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
  it('copies a folder in and out, with odd names, modes and links', async () => {
    const [name, bytes] = ['-ä "$(x)" @1', randomBytes(3_000_000)];
    mkdirSync(at('@tree', 'empty'), { recursive: true });
    writeFileSync(at('@tree', name), bytes, { mode: 0o755 });
    symlinkSync(name, at('@tree', 'link'));
    await must('cp', lab, at('@tree'), 'node-1:/root');
    expect(await sh('sha256sum </root/@tree/link')).toContain(createHash('sha256').update(bytes).digest('hex'));
    await must('cp', lab, 'node-1:/root/@tree', at('back'));
    expect(readdirSync(at('back')).toSorted()).toEqual([name, 'empty', 'link']);
    expect(readFileSync(at('back', name)).equals(bytes)).toBe(true);
    expect([readlinkSync(at('back', 'link')), statSync(at('back', name)).mode & 0o100]).toEqual([name, 0o100]);
  });

  it('keeps the mode of a file that it overwrites', async () => {
    writeFileSync(at('new.conf'), 'new');
    await sh('echo old >/root/a.conf; chmod 640 /root/a.conf');
    await must('cp', lab, at('new.conf'), 'node-1:/root/a.conf');
    expect(await sh('stat -c %a /root/a.conf; cat /root/a.conf')).toBe('640\nnew');
  });

  it('changes nothing if the source is missing', async () => {
    writeFileSync(at('kept'), 'mine');
    const before = readdirSync(folder);
    const out = await quorate('cp', lab, 'node-1:/nothing', at('kept'));
    expect([out.exitCode, out.stderr]).toEqual([1, expect.stringContaining('/nothing: No such file')]);
    expect((await quorate('cp', lab, at('nothing'), 'node-1:/root')).exitCode).toBe(2);
    expect([readFileSync(at('kept'), 'utf8'), readdirSync(folder)]).toEqual(['mine', before]);
  });
});

describe('forward', () => {
  async function open(node: string, ports: string) {
    const { child, ended } = startQuorate(['forward', lab, node, ports]);
    onTestFinished(async () => void (child.kill('SIGINT'), await ended));
    const [line] = await once(child.stdout, 'data');
    return { port: Number(String(line).split(':')[1]), child, ended };
  }

  it('reaches the leader, and the next one after a kill', async () => {
    const { port, child, ended } = await open('leader', '6641:0');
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
    const { databases } = JSON.parse(await must('inspect', lab, '--json'));
    const { node } = databases[0].replicas.find((replica: { leads: boolean }) => replica.leads);
    await must('kill', lab, node);
    expect(await leads()).toBe(true);
    await must('start', lab, node);
    await must('wait', lab);
    child.kill('SIGINT');
    expect((await ended).exitCode).toBe(0);
    await expect.poll(() => sh('pgrep -c quorate-pipe; true', 'node-2')).toBe('0\n');
  }, 240_000);

  it('says that nothing listens in the node, and that a local port is in use', async () => {
    const { port, child, ended } = await open('node-1', '9:0');
    const taken = await quorate('forward', lab, 'node-1', `6641:${port}`);
    expect([taken.exitCode, taken.stderr]).toEqual([2, expect.stringContaining('is in use')]);
    expect(await text(connect(port, '127.0.0.1'))).toBe('');
    child.kill('SIGINT');
    expect((await ended).stderr).toContain('Port 9 of node-1: Connection refused');
  });
});

it('apply adds a node and runs a new action once, and refuses what needs a new lab', async () => {
  const file = at('lab.quorate.yaml');
  const edited = `${(await must('export', lab)).replace('nodes: 3', 'nodes: 4')}then:\n  - do: remove-member\n    on: node-2\n`;
  writeFileSync(file, edited);
  expect((await quorate('deploy', file)).stderr).toMatch(/quorate apply .*--replace/);
  expect(await must('apply', file, '--yes')).toBe('+ add 1 node\n+ run remove-member node-2 force=false\n');
  expect(await must('apply', file)).toContain('does not differ');
  expect(await must('export', lab)).toBe(edited);
  writeFileSync(file, edited.replace('nodes: 4\n', ''));
  expect(await must('apply', file)).toContain('does not differ');
  writeFileSync(file, edited.replace('nodes: 4', 'nodes: 5\nmemoryMiB: 300'));
  const refused = await quorate('apply', file);
  expect([refused.exitCode, refused.stdout]).toEqual([
    2,
    expect.stringContaining('! memoryMiB: 256 in the lab, 300 in'),
  ]);
  expect(await must('export', lab)).toBe(edited);
}, 300_000);

it('the example for a CI passes, and leaves no lab', async () => {
  const page = readFileSync(join(import.meta.dirname, '..', '..', 'docs', 'daily-work.md'), 'utf8');
  const [, script = 'false'] = /```bash\n(.*?)```/s.exec(page) ?? [];
  const [name = ''] = /^ci-\d+$/m.exec(await bash(script)) ?? expect.fail('No lab was deployed.');
  expect(await must('list')).not.toContain(name);
}, 400_000);
