import { execFile } from 'node:child_process';
import { chown, mkdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, expect, it } from 'vitest';
import { packageRoot } from '../../electron/lib/package-root.ts';
import { describeOnOtherEngine } from '../other-engines/describe-on.ts';
import type { OtherEngine } from '../other-engines/other-engine.ts';
import { installQuorate } from '../platforms/installed-copy.ts';
import { ensureNewestNode } from '../platforms/node-builds.ts';
import { getRowCommands } from './recipe-rows.ts';

const run = promisify(execFile);
const lab = 'platforms-user';
/** `serve.sh` creates an account for the first id, but not for the second. */
const [userId, idWithoutAccount] = [61_000, 61_001];
const homeName = 'Test Üser ş';
const home = `/engine/run/${homeName}`;
const { write, read } = getRowCommands('ovn-raft');

// The user works in the engine's machine, where the group root stands for the group docker.
function defineTests(other: () => OtherEngine): void {
  const inRunFolder = (...names: string[]) => join(other().machine.slot, 'run', ...names);

  function quorateAs(id: number, environment: Readonly<Record<string, string>>, ...args: readonly string[]) {
    const asUser = ['setpriv', `--reuid=${id}`, `--regid=${id}`, '--groups=0'];
    return other().machine.run([...asUser, '/engine/run/node/bin/node', '/engine/run/quorate/dist/cli.js', ...args], {
      environment: { DOCKER_HOST: 'unix:///engine/run/socket', ...environment },
    });
  }

  async function expectSuccess(...args: readonly string[]): Promise<string> {
    const environment = { HOME: home, LANG: 'tr_TR.UTF-8', TZ: 'Asia/Kathmandu' };
    const { exitCode, stdout, stderr } = await quorateAs(userId, environment, ...args);
    expect(exitCode, `quorate ${args.join(' ')}\n${stderr}`).toBe(0);
    expect(stderr, 'a warning from Node').not.toMatch(/^\(node:\d+\)/m);
    return stdout;
  }

  beforeAll(async () => {
    await run('cp', ['--archive', '--link', await ensureNewestNode(), inRunFolder('node')]);
    await installQuorate(inRunFolder('quorate'));
    await mkdir(inRunFolder(homeName), 0o700);
    await chown(inRunFolder(homeName), userId, userId);
  });

  it('runs a lab as a user who is not root, on the newest Node', async ({ annotate }) => {
    const { stdout: version } = await other().machine.run([
      '/engine/run/node/bin/node',
      '--print',
      'process.versions.node',
    ]);
    expect(Number.parseInt(version)).toBeGreaterThanOrEqual(26);
    await annotate(`Node ${version.trim()}`);

    await expectSuccess('deploy', 'ovn-raft', '--name', lab, '--nodes', '1');
    await expectSuccess('exec', lab, 'node-1', '--', 'sh', '-c', `${write('written')} && ${read} >/tmp/rows`);
    await expectSuccess('cp', lab, 'node-1:/tmp/rows', home);
    expect(await readFile(inRunFolder(homeName, 'rows'), 'utf8')).toContain('(written)');
    await expectSuccess('restart', lab, 'node-1');
    await expectSuccess('wait', lab);
    expect(await stat(inRunFolder(homeName, '.local', 'state', 'quorate'))).toMatchObject({ uid: userId });
    await expectSuccess('destroy', lab, '--yes');
    expect((await other().engine.list(lab)).nodes).toEqual([]);
  });

  it.for([{ HOME: '/tmp' }, {}])('finds the engine for a user id without an account, with %j', async (environment) => {
    const { exitCode, stdout, stderr } = await quorateAs(idWithoutAccount, environment, 'doctor');
    expect(exitCode, stderr).toBe(0);
    expect(stdout).toContain(other().version);
  });

  it('shares its locks between this Node and the newest', async () => {
    const env = { PATH: process.env['PATH'], QUORATE_NEWER_NODE: join(await ensureNewestNode(), 'bin', 'node') };
    const args = ['run', '--silent', 'unit', '--', 'released/process-lock', '--reporter=json'];
    const { stdout } = await run('npm', args, { cwd: packageRoot, env });
    expect(JSON.parse(stdout)).toMatchObject({ success: true, numPendingTests: 0 });
  });
}

await describeOnOtherEngine('docker', ['ovn'], defineTests, ensureNewestNode);
