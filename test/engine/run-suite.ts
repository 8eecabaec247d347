import { execFile, execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import type { ExperimentReport } from '../../shared/public/experiment.ts';
import type { Inspection } from '../../shared/public/inspection.ts';
import { buildCli, cli, quorate, quorateJson, startQuorate, testStateEnvironment } from './quorate.ts';
import { createTestFolder, docker, getNodeImage, listEngineObjects, startRun } from './run-lab.ts';
import { until } from './until.ts';

const long = { timeout: 300_000 };

/**
 * Defines the tests of `quorate run` that every container engine has to pass.
 * @param getSharedFolder returns a folder that the engine sees under the same path
 */
export function defineRunSuite(lab: string, getSharedFolder: () => Promise<string>): void {
  const { folder, write } = createTestFolder();
  const bareImage = `localhost/${lab}-bare`;
  let image = '';
  let labObjects: readonly string[] = [];
  const run = (...args: readonly string[]) => quorate('run', lab, '--no-input', '--image', image, ...args);
  const inspect = () => quorateJson<Inspection>('inspect', lab);
  const expectNoClient = async () => expect(await listEngineObjects(lab)).toEqual(labObjects);
  const killFollower = write('kill.experiment.yaml', 'experiment: Kill\nsteps:\n  - kill: follower\n  - wait: 1s\n');

  async function runDuring(file: string, options: readonly string[], script: string) {
    const { exitCode, stdout, stderr } = await run(
      ...options,
      '--during',
      file,
      '-y',
      '--json',
      'sh',
      '--',
      '-c',
      script,
    );
    if (stdout === '') throw new Error(stderr);
    return { exitCode, stdout, experiment: JSON.parse(stdout) as ExperimentReport };
  }

  /** Starts a client that runs each line of its input as a command, and returns a function that asks it. */
  async function startShell(...options: readonly string[]) {
    const script = 'echo started; while read -r id line; do sh -c "$line"; echo "$id=$?"; done';
    const started = await startRun([lab, '--image', image, ...options, '--', 'sh', '-c', script], /started/);
    let count = 0;
    const succeeds = async (line: string) => {
      const id = `command${++count}`;
      started.child.stdin.write(`${id} ${line}\n`);
      return (await until(() => new RegExp(`${id}=(\\d+)`).exec(started.readOutput()), started.readOutput))[1] === '0';
    };
    const listReachableNodes = async () => {
      const reachable: string[] = [];
      for (const node of ['node-1', 'node-2', 'node-3'])
        if (await succeeds(`curl -sf -m 2 -o /dev/null http://${node}:2379/version`)) reachable.push(node);
      return reachable;
    };
    return { ...started, succeeds, listReachableNodes };
  }

  beforeAll(async () => {
    await buildCli();
    expect(await quorate('deploy', 'etcd', '--name', lab, '--zones', 'east=2,west=1')).toMatchObject({ exitCode: 0 });
    image = await getNodeImage(lab);
    labObjects = await listEngineObjects(lab);
  }, 600_000);
  afterAll(async () => {
    await quorate('destroy', lab, '--yes');
    await docker('rmi', '--force', bareImage);
  }, 120_000);

  test('streams both outputs, passes on the exit code, and removes the client', long, async () => {
    const script = 'etcdctl put from "$GREETING" && echo late >&2 && exit 7';
    expect(await run('--env', 'GREETING=a b', '--', 'sh', '-c', script)).toEqual({
      exitCode: 7,
      stdout: 'OK\n',
      stderr: 'late\n',
    });
    expect((await quorate('exec', lab, 'node-1', 'etcdctl', 'get', 'from')).stdout).toBe('from\na b\n');
    await expectNoClient();
  });

  test('runs an image that has no shell, and names a command that it lacks', long, async () => {
    const libraries = execFileSync('ldd', ['/usr/bin/printenv'], { encoding: 'utf8' }).match(/\/\S+/g) ?? [];
    const archive = join(folder, 'bare.tar');
    execFileSync('tar', ['-chf', archive, '-C', '/', ...['/usr/bin/printenv', ...libraries].map((path) => `.${path}`)]);
    await docker('import', archive, bareImage);
    const runBare = (...command: readonly string[]) => quorate('run', lab, '-n', '--image', bareImage, ...command);
    expect(await runBare('/usr/bin/printenv', 'QUORATE_LAB')).toMatchObject({ exitCode: 0, stdout: `${lab}\n` });
    const missing = await runBare('sh');
    expect([missing.exitCode === 0, missing.stderr]).toEqual([false, expect.stringContaining('app did not start')]);
    expect(await runBare()).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('no command') as string });
    const withOption = await runBare('/usr/bin/printenv', '-n');
    expect([withOption.exitCode, withOption.stderr]).toEqual([2, expect.stringContaining('put `--` before')]);
    await expectNoClient();
  });

  test('mounts only the folders that are named, and adds no privilege', long, async () => {
    const shared = mkdtempSync(join(await getSharedFolder(), 'mount größe-'));
    onTestFinished(() => rmSync(shared, { recursive: true }));
    writeFileSync(join(shared, 'input.txt'), 'größe\n');
    const mounts = ['--mount', shared, '--mount', `${shared}:/data:ro`];
    const script = 'cat input.txt; echo made > output.txt; ! touch /data/x && grep NoNewPrivs /proc/self/status';
    expect(await run(...mounts, '--', 'sh', '-c', script)).toMatchObject({
      exitCode: 0,
      stdout: 'größe\nNoNewPrivs:\t1\n',
    });
    expect(readFileSync(join(shared, 'output.txt'), 'utf8')).toBe('made\n');

    const shell = await startShell();
    const format = '{{.HostConfig.Privileged}} {{len .Mounts}}';
    expect(await docker('inspect', '--format', format, `${lab}-client-app`)).toBe('false 0');
    expect(await shell.succeeds('ip link set eth0 down')).toBe(false);
  });

  test('refuses a missing image or folder before it creates anything', long, async () => {
    const file = write('lab.quorate.yaml', 'recipe: etcd\n');
    for (const target of [lab, file]) {
      const noImage = await quorate('run', target, '--image', 'no-such-image', 'true');
      expect(noImage).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('no-such-image') as string });
      const noFolder = await quorate('run', target, '--image', image, '--mount', join(folder, 'absent'), 'true');
      expect(noFolder).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('There is no folder') as string });
      expect(noImage.stderr + noFolder.stderr).not.toMatch(/destroyed/);
    }
    await expectNoClient();
  });

  test('link faults reach the client, and change neither the headline nor the warnings', long, async () => {
    const summarise = ({ verdict, warnings, nodes }: Inspection) => [verdict.text, warnings, nodes.length];
    const before = summarise(await inspect());
    const shell = await startShell();
    const listConnections = async () => (await inspect()).clients?.[0]?.connections;
    expect(await shell.succeeds('bash -c "exec 3<>/dev/tcp/node-2/2379; sleep 600 &" </dev/null')).toBe(true);
    expect(await listConnections()).toEqual([{ node: 'node-2', count: 1 }]);
    await quorateJson('link', lab, 'app', 'node-1', '--cut');
    expect(await shell.listReachableNodes()).toEqual(['node-2', 'node-3']);
    await quorateJson('partition', lab, 'app');
    expect(await shell.listReachableNodes()).toEqual([]);
    const during = await inspect();
    expect(summarise(during)).toEqual(before);
    expect(during.clients).toMatchObject([{ name: 'app', image, state: 'running' }]);

    shell.child.stdin.end();
    expect(await shell.ended).toMatchObject({ exitCode: 0 });
    const nextShell = await startShell();
    expect(await listConnections()).toEqual([]);
    expect(await nextShell.listReachableNodes()).toEqual(['node-1', 'node-2', 'node-3']);
  });

  test('a client stays with the majority, or with its zone', long, async () => {
    const [plain, western] = [await startShell(), await startShell('--name', 'shop', '--zone', 'west')];
    await quorateJson('partition', lab, 'west');
    expect(await plain.listReachableNodes()).toEqual(['node-1', 'node-2']);
    expect(await western.listReachableNodes()).toEqual(['node-3']);
    expect(await (await startShell()).listReachableNodes()).toEqual(['node-1', 'node-2']);
    await quorateJson('heal', lab);
    expect(await western.listReachableNodes()).toEqual(['node-1', 'node-2', 'node-3']);
    await quorateJson('wait', lab, '--for', 'healthy');
  });

  test('logs and capture can name the client', long, async () => {
    const shell = await startShell();
    expect((await quorate('logs', lab, 'app')).stdout).toContain('started');
    const capture = startQuorate(['capture', lab, 'app', 'tcp port 2379', '--count', '2', '--list']);
    const requests = setInterval(() => shell.child.stdin.write('request curl -s node-2:2379/version\n'), 500);
    const { exitCode, stdout } = await capture.ended.finally(() => clearInterval(requests));
    expect([exitCode, stdout]).toEqual([0, expect.stringMatching(/app.*node-2/)]);
  });

  test('Ctrl-C removes the client', long, async () => {
    const shell = await startShell();
    shell.child.kill('SIGINT');
    expect(await shell.ended).toMatchObject({ exitCode: 130 });
    await expectNoClient();
  });

  test('a reader that goes away during a flood ends the run', long, async () => {
    const line = 'set -o pipefail; "$0" "$1" run "$2" -n --image "$3" yes | head -n 1; echo "$?"';
    const { stdout } = await promisify(execFile)('bash', ['-c', line, process.execPath, cli, lab, image]);
    expect(stdout).toBe('y\n130\n');
    await expectNoClient();
  });

  test('the report has the lines of the application around the fault, without its secrets', long, async () => {
    const script = 'sleep 1; echo "connected with $API_TOKEN"; cat; etcdctl put after faults; echo "<b>done</b>" >&2';
    const html = join(folder, 'report.html');
    const options = ['--ready', 'connected', '--env', 'API_TOKEN=hunter2hunter2', '--html', html];
    const { exitCode, stdout, experiment } = await runDuring(killFollower, options, script);
    expect([exitCode, experiment.application?.outcome]).toEqual([0, 'passed']);
    const lines = experiment.application?.lines ?? [];
    expect(lines.map(({ text }) => text).toSorted()).toEqual(['<b>done</b>', 'OK', 'connected with $API_TOKEN']);
    const killedAt = experiment.faults[0]?.from ?? Number.NaN;
    expect(lines.map(({ ms }) => ms > killedAt)).toEqual([false, true, true]);
    const stateFolder = testStateEnvironment.XDG_STATE_HOME;
    const stored = execFileSync('grep', ['-rhaE', 'API_TOKEN|hunter2', stateFolder], { encoding: 'utf8' });
    for (const text of [stdout, readFileSync(html, 'utf8'), stored]) {
      expect(text).toContain('API_TOKEN');
      expect(text).not.toContain('hunter2');
    }
    expect(readFileSync(html, 'utf8')).not.toContain('<b>done');
    await expectNoClient();
  });

  test.for([
    ['failed', 'echo up; cat; exit 3', 3, /exited with 3/],
    ['hung', 'echo up; sleep 600', 1, /did not exit within/],
    ['not-ready', 'sleep 600', 1, /never got ready/],
    ['ended-early', 'echo up', 1, /before the first fault/],
  ] as const)('an application can end as %s', long, async ([outcome, script, expectedCode, summary]) => {
    const { exitCode, experiment } = await runDuring(killFollower, ['--ready', 'up', '--timeout', '5s'], script);
    expect([exitCode, experiment.application]).toMatchObject([
      expectedCode,
      { outcome, summary: expect.stringMatching(summary) as string },
    ]);
    expect((await inspect()).nodes.map(({ state }) => state)).toEqual(['running', 'running', 'running']);
    await expectNoClient();
  });

  test('an application that the first fault crashes has failed its test', long, async () => {
    const file = write('crash.experiment.yaml', 'experiment: Stop\nsteps:\n  - stop: node-2\n  - wait: 1s\n');
    // The server closes this connection before its node has stopped.
    const script = `bash -c 'exec 3<>/dev/tcp/node-2/2379; echo up; cat <&3'; exit 7`;
    const { exitCode, experiment } = await runDuring(file, ['--ready', 'up'], script);
    expect([exitCode, experiment.application?.outcome]).toEqual([7, 'failed']);
  });

  test.for(['partition: isolate\n    on: node-1', 'pause: node-1'])(
    'the report says that an application only resumed after the end of %j',
    long,
    async (fault) => {
      const file = write('stall.experiment.yaml', `experiment: Stall\nsteps:\n  - ${fault}\n  - wait: 4s\n`);
      const ask = 'curl -sf -m 1 -o /dev/null node-1:2379/version && echo stored';
      const script = `bash -c 'until read -rt 0.5; [ $? = 1 ]; do ${ask}; done; ${ask}'`;
      const { experiment } = await runDuring(file, ['--ready', 'stored'], script);
      expect(experiment.application?.stalls).toMatchObject([{ faults: [experiment.faults[0]?.title] }]);
      expect((await quorate('report', experiment.id)).stdout).toContain(
        'Nothing shows that it would recover by itself',
      );
    },
  );

  test.for([
    [['--allow-missed-faults'], 0, 'passed'],
    [[], 1, 'ended-early'],
  ] as const)(
    'an application that misses a fault with the options %j exits with %i',
    long,
    async ([options, code, outcome]) => {
      const steps = '  - kill: node-3\n  - wait: 8s\n  - pause: node-2\n';
      const file = write('two.experiment.yaml', `experiment: Two\nsteps:\n${steps}`);
      const script = 'echo up; while curl -sf -m 1 -o /dev/null node-3:2379/version; do sleep 0.2; done; sleep 3';
      const { exitCode, experiment } = await runDuring(file, ['--ready', 'up', ...options], script);
      expect([exitCode, experiment.application]).toMatchObject([code, { outcome, missedFaults: ['Pause node-2'] }]);
    },
  );

  test.for([
    ['handles', 'trap "exit 0" INT;', 'INT', 0, /passed/],
    ['does not handle', '', 'TERM', 143, /SIGTERM ended it/],
  ] as const)('a server that %s its stop signal has a verdict', long, async ([, trap, signal, code, summary]) => {
    const options = ['--ready', 'up', '--all-faults', '--stop-signal', signal];
    const { exitCode, experiment } = await runDuring(killFollower, options, `${trap} while echo up; do sleep 1; done`);
    expect([exitCode, experiment.application?.summary]).toEqual([code, expect.stringMatching(summary)]);
  });

  test('a schedule that names app is refused while another client has that name', long, async () => {
    const file = write('cut.experiment.yaml', 'experiment: Cut\nsteps:\n  - link: [app, node-1]\n    cut: true\n');
    const other = await startShell();
    const result = await run('--during', file, '-y', '--', 'true');
    other.child.stdin.end();
    await other.ended;
    expect(result).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('not the application under test') });
    await expectNoClient();
  });

  test('during an experiment, piped input arrives at once, but only ends after the faults', long, async () => {
    const args = ['--image', image, '--during', killFollower, '--ready', 'got 42', '--timeout', '10s', '--json'];
    const { child, ended } = startQuorate(['run', lab, ...args, '--', 'sh', '-c', 'read -r n; echo "got $n"; cat']);
    child.stdin.end('42\n');
    expect((JSON.parse((await ended).stdout) as ExperimentReport).application?.outcome).toBe('passed');
  });

  test('a step can put the client on the side of the minority', long, async () => {
    const steps = '  - partition: [[node-1, app]]\n  - wait: 8s\n';
    const file = write('side.experiment.yaml', `experiment: Side\nsteps:\n${steps}`);
    const reach = (node: string) => `curl -sf -m 1 -o /dev/null ${node}:2379/version`;
    const script = `echo up; while ${reach('node-2')}; do sleep 0.2; done; ${reach('node-1')} && cat`;
    const { experiment } = await runDuring(file, ['--ready', 'up', '--timeout', '10s'], script);
    expect(experiment.application?.outcome).toBe('passed');
  });

  test('after kill -9, the next run ends its faults and removes its client, but no other', long, async () => {
    const file = write('long.experiment.yaml', 'experiment: Long\nsteps:\n  - kill: node-2\n  - wait: 120s\n');
    const other = await startShell('--name', 'other');
    const script =
      'echo up; while curl -sf -m 1 -o /dev/null node-2:2379/version; do sleep 0.2; done; echo gone; sleep 600';
    const killed = await startRun([lab, '--image', image, '--during', file, '-y', '--', 'sh', '-c', script], /^gone/m);
    killed.child.kill('SIGKILL');
    await killed.ended;
    expect(await run('true')).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('Removing app') as string });
    expect((await inspect()).clients?.map(({ name }) => name)).toEqual(['other']);
    await quorateJson('wait', lab, '--for', 'healthy');
    expect(await other.listReachableNodes()).toEqual(['node-1', 'node-2', 'node-3']);
  });

  test('with a lab file, runs do not collide, and the next one removes the lab of a killed one', long, async () => {
    const file = write('one.quorate.yaml', 'recipe: etcd\nname: shop\nnodes: 1\n');
    const args = [file, '--image', image, '--', 'sh', '-c', 'etcdctl put a b && echo "in $QUORATE_LAB" && cat'];
    const [killed, living] = await Promise.all([startRun(args, /^in (\S+)/m), startRun(args, /^in (\S+)/m)]);
    const [killedLab = '', livingLab = ''] = [killed.match[1], living.match[1]];
    expect(killedLab).not.toBe(livingLab);
    killed.child.kill('SIGKILL');
    await killed.ended;
    expect(await listEngineObjects(killedLab)).not.toEqual([]);

    expect(await run('true')).toMatchObject({ exitCode: 0 });
    expect(await listEngineObjects(killedLab)).toEqual([]);
    expect(await listEngineObjects(livingLab)).toContain(`${livingLab}-client-app`);
    living.child.stdin.end();
    expect(await living.ended).toMatchObject({ exitCode: 0 });
    expect(await listEngineObjects(livingLab)).toEqual([]);
  });

  test('a second Ctrl-C names the temporary lab that it leaves', long, async () => {
    const file = write('one.quorate.yaml', 'recipe: etcd\nnodes: 1\n');
    const started = await startRun(
      [file, '--image', image, 'sh', '--', '-c', 'echo "in $QUORATE_LAB"; cat'],
      /^in (\S+)/m,
    );
    const temporaryLab = started.match[1] ?? '';
    onTestFinished(async () => void (await quorate('destroy', temporaryLab, '--yes')), 120_000);
    // Two equal signals can merge into one.
    for (const signal of ['SIGINT', 'SIGTERM'] as const) started.child.kill(signal);
    expect((await started.ended).stderr).toContain(`The lab ${temporaryLab} remains.`);
    expect(await listEngineObjects(temporaryLab)).not.toEqual([]);
  });

  test('a snapshot leaves the client out, and a destroy removes it', long, async () => {
    const shell = await startShell();
    await quorateJson('snapshot', 'take', lab, 'before');
    expect(await quorate('snapshot', 'restore', lab, 'before', '--yes')).toMatchObject({ exitCode: 0 });
    expect(await shell.succeeds('etcdctl put after restore')).toBe(true);
    expect(await quorate('destroy', lab, '--yes')).toMatchObject({ exitCode: 0 });
    expect(await shell.ended).toMatchObject({ exitCode: 137, stderr: expect.stringContaining('killed') as string });
    expect(await listEngineObjects(lab)).toEqual([]);
  });
}
