import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { buildCli, inspectWithCli, quorate, testStateEnvironment } from './quorate.ts';

const lab = `secrets-${process.pid}`;
const secret = `zq9${process.pid}x$HOME`;
const distinctPart = secret.replace('$HOME', '');
const folder = mkdtempSync(join(tmpdir(), 'quorate-secrets-'));
const labFile = join(folder, 'lab.quorate.yaml');

beforeAll(buildCli);
afterAll(() => rmSync(folder, { recursive: true }));

/** Runs a command that must succeed, and must not show the secret. */
async function succeed(...args: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await quorate(...args);
  expect(exitCode, stderr).toBe(0);
  expect(stdout + stderr, args[0]).not.toContain(distinctPart);
  return stdout;
}

function deploy(target: string, ...options: readonly string[]): Promise<string> {
  onTestFinished(async () => void (await quorate('destroy', lab, '--yes')));
  return succeed('deploy', target, '--name', lab, '--yes', ...options);
}

const runIn = async (node: string, line: string) =>
  (await quorate('exec', lab, node, '--', 'bash', '-c', line)).stdout.trim();

/** Checks what Quorate prints, what the engine lists, and the state folder. */
async function expectNoLeak(): Promise<void> {
  for (const verb of ['export', 'script', 'inspect']) await succeed(verb, lab, '--json');
  const script = `for kind in 'container ls -a' 'network ls' 'volume ls'; do
      docker $kind -q --filter name=${lab} | xargs -r docker \${kind%% *} inspect
    done; grep -rhF "$0" "$1" || true`;
  const { stdout } = await promisify(execFile)('sh', [
    '-ec',
    script,
    distinctPart,
    testStateEnvironment.XDG_STATE_HOME,
  ]);
  expect(stdout).toContain('<secret:');
  expect(stdout).not.toContain(distinctPart);
}

test(
  'a password in `config` reaches the nodes from an export, and outlasts a restore',
  { timeout: 480_000 },
  async () => {
    writeFileSync(
      labFile,
      `recipe: valkey\nname: ${lab}\nnodes: 1\nsettings:\n  quorum: 1\nconfig:\n  requirepass: <secret:requirepass>\n`,
    );
    const refusal = await quorate('deploy', labFile);
    expect([refusal.exitCode, refusal.stderr]).toEqual([2, expect.stringContaining('--secret requirepass=VALUE')]);
    await deploy(labFile, '--secret', `requirepass=${secret}`);
    expect(await succeed('export', lab)).toBe(readFileSync(labFile, 'utf8'));
    expect((await quorate('apply', labFile, '--secret', 'requirepass=other')).exitCode).toBe(2);
    await succeed('snapshot', 'take', lab, 'one');
    await succeed('snapshot', 'restore', lab, 'one', '--yes');
    writeFileSync(labFile, readFileSync(labFile, 'utf8').replace('nodes: 1', 'nodes: 2'));
    await succeed('apply', labFile);
    expect(await runIn('node-2', 'valkey-cli CONFIG GET requirepass | tail -n 1')).toBe(secret);
    await expectNoLeak();
  },
);

test('a password in preseeds forms a cluster by hand, and lets a later member join', { timeout: 480_000 }, async () => {
  const bootstrap = `config:\n  core.https_address: $ADDRESS:8443\n  core.trust_password: ${secret}\ncluster:\n  server_name: $NODE\n  enabled: true\n`;
  const joining = `cluster:\n  enabled: true\n  server_name: $NODE\n  server_address: $ADDRESS:8443\n  cluster_address: $BOOTSTRAP_ADDRESS:8443\n  cluster_certificate: "$CERTIFICATE"\n  cluster_password: ${secret}\n`;
  const settings = [`bootstrapPreseed=${bootstrap}`, `joinPreseed=${joining}`, 'form=false'];
  await deploy('lxd', '--nodes', '2', ...settings.flatMap((one) => ['--set', one]));
  await expectNoLeak();
  // The typed command sets the password with which the other nodes join.
  await runIn('node-1', (await inspectWithCli(lab)).forming?.next.command ?? '');
  expect(await runIn('node-1', 'lxc config get core.trust_password')).toBe('true');
  await succeed('finish', lab, '--form');
  await succeed('member', 'add', lab);
  await expectNoLeak();
});

test(
  "a recipe folder's scripts get a secret setting, which its containers do not list",
  { timeout: 480_000 },
  async () => {
    const recipe = join(folder, 'recipe');
    cpSync(join(import.meta.dirname, '..', '..', 'resources', 'recipes', 'valkey'), recipe, { recursive: true });
    const text = readFileSync(join(recipe, 'recipe.yaml'), 'utf8')
      .replace(/^name: .*/m, 'name: secret-setting')
      .replace(/^settings:\n/m, '$&  password: { title: Password, type: text, default: unset }\n')
      .replace('      note-log $$ complete', '      printf %s "$password" >/tmp/seen\n$&')
      .replace('status: exec valkey-status valkey', 'status: test -n "$password" && exec valkey-status valkey');
    writeFileSync(join(recipe, 'recipe.yaml'), text);
    await deploy(recipe, '--nodes', '1', '--set', 'quorum=1', '--set', `password=${secret}'s`);
    await succeed('member', 'add', lab);
    for (const node of ['node-1', 'node-2']) expect(await runIn(node, 'cat /tmp/seen')).toBe(`${secret}'s`);
    await expectNoLeak();
  },
);
