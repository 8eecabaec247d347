import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import xterm from '@xterm/headless';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import type { Engine } from '../../electron/engines/engine.ts';
import { recipes } from '../../electron/products/index.ts';
import type { LabEvent } from '../../shared/model/event.ts';
import type { LabSummary } from '../../shared/model/lab.ts';
import type { RemovalReceipt } from '../../shared/model/run.ts';
import { formatShellLine } from '../../shared/text/shell-line.ts';
import { listLabObjectNames, removeLabObjects } from './lab-objects.ts';
import { openEngine } from './open-engine.ts';
import { quorateJson, buildCli, cli, inspectWithCli, testStateEnvironment, quorate, startQuorate } from './quorate.ts';

const readEvents = (stdout: string) =>
  stdout
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as LabEvent);

/** What the command-line suite expects of a recipe's single-node lab. */
export interface CliLabExpectations {
  readonly recipe: string;
  /** The key of a recipe setting that can be `false`. */
  readonly key: string;
  /** The node's role in each database. */
  readonly roles: readonly string[];
  /** The names of the lab's engine objects, without the lab name as prefix. */
  readonly parts: readonly string[];
}

/** Registers tests that run the `quorate` commands on one lab in sequence, from deploy to destroy. */
export function testCliLab({ recipe, key, roles, parts }: CliLabExpectations): void {
  const settings = { [key]: false };
  const folder = mkdtempSync(join(tmpdir(), 'cli-lab-'));
  const lab = `cli-${randomBytes(3).toString('hex')}`;
  let engine: Engine;

  beforeAll(async () => {
    // The labs of parallel tests take the lowest free subnets, and could take this lab's before it is restored.
    vi.stubEnv('QUORATE_SUBNETS', '172.28.240.0/20');
    await buildCli();
    engine = await openEngine();
  });

  afterAll(async () => {
    await removeLabObjects(engine, lab);
    engine.close();
    rmSync(folder, { recursive: true });
  });

  it('is deployed from a file, with options that override it and events as JSON lines', async () => {
    const path = join(folder, 'lab.quorate.yaml');
    writeFileSync(path, `recipe: ${recipe}\nname: ${lab}\nnodes: 9\nsettings: ${JSON.stringify(settings)}\n`);
    const { exitCode, stdout, stderr } = await quorate('deploy', path, '--nodes', '1', '--json');
    expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: '' });
    const events = readEvents(stdout);
    expect(events[0]).toMatchObject({ type: 'run', action: 'start', attributes: { lab, kind: 'deploy' } });
    expect(events.at(-1)).toMatchObject({ type: 'run', action: 'end', attributes: { lab, state: 'done' } });
    // Another test may take the same subnet at the same time. Then that step fails, and the deploy chooses another
    // subnet.
    const failed = events.filter(({ attributes }) => attributes.state === 'failed' && attributes.step !== 'networks');
    expect(failed).toEqual([]);
  });

  it('is listed, and inspected as complete, with a leader for each database', async () => {
    const labs = await quorateJson<LabSummary[]>('list');
    expect(labs.find((one) => one.name === lab)).toMatchObject({ recipe, nodes: [{ name: 'node-1' }] });
    const view = await inspectWithCli(lab);
    expect(view).toMatchObject({ name: lab, state: 'complete', request: { nodes: 1, settings } });
    const leads = view.databases.map((database) => database.replicas.map((replica) => replica.leads));
    expect(leads).toEqual(roles.map(() => [true]));
    const { stdout } = await quorate('inspect', lab);
    expect(stdout).toMatch(new RegExp(`node-1 +${roles[0]}`));
  });

  it('is listed once on a terminal, with nothing left of the drafts', async () => {
    // `script` of util-linux gives the command a terminal.
    const words = ['-qec', `stty cols 200 rows 50; ${formatShellLine([process.execPath, cli, 'list'])}`, '/dev/null'];
    const env = { ...process.env, ...testStateEnvironment, TERM: 'xterm' };
    const { stdout } = await promisify(execFile)('script', words, { env, timeout: 120_000 });
    const terminal = new xterm.Terminal({ cols: 200, rows: 50, allowProposedApi: true });
    await new Promise<void>((resolve) => terminal.write(stdout, resolve));
    const rows = Array.from({ length: 50 }, (_, row) => terminal.buffer.active.getLine(row)?.translateToString(true));
    expect(rows.filter((row) => row?.startsWith('NAME'))).toEqual([expect.stringMatching(/HEADLINE$/)]);
    expect(rows.filter((row) => row?.startsWith(lab))).toEqual([expect.stringMatching(/ 1 +1 +complete /)]);
  });

  it('blocks its name for other labs', async () => {
    const { exitCode, stderr } = await quorate('deploy', recipe, '--name', lab);
    expect(stderr).toContain('already exists');
    expect(exitCode).toBe(2);
  });

  it('is not lost to a replacement that has a mistake, and otherwise replaced', async () => {
    const before = (await inspectWithCli(lab)).nodes[0]?.id;
    const wrong = await quorate('deploy', 'lxd', '--name', lab, '--replace', '--set', 'bootstrapPreseed={{{');
    expect(wrong.exitCode).toBe(2);
    expect((await inspectWithCli(lab)).nodes[0]?.id).toBe(before);
    const path = join(folder, 'lab.quorate.yaml');
    expect((await quorate('deploy', path, '--nodes', '1', '--replace')).stdout).toBe(`${lab}\n`);
    expect((await inspectWithCli(lab)).nodes[0]?.id).not.toBe(before);
  });

  it('runs commands, and passes on their arguments, streams and exit code', async () => {
    const script = 'echo out; echo err >&2; exit 7';
    const ended = await quorate('exec', lab, 'node-1', '--', 'sh', '-c', script);
    expect(ended).toEqual({ exitCode: 7, stdout: 'out\n', stderr: 'err\n' });
    const words = ['exec', lab, 'node-1', 'printf', '[%s]', '--json', '$(id)', "a'b", '', '*', 'ä\n'];
    expect((await quorate(...words)).stdout).toBe("[--json][$(id)][a'b][][*][ä\n]");
  });

  it('passes 5 MB of binary data through a command unchanged', async () => {
    const sent = randomBytes(5_000_000);
    const { child } = startQuorate(['exec', lab, 'node-1', '--', 'cat']);
    const chunks: Buffer[] = [];
    child.stdout.on('data', (chunk: Buffer) => chunks.push(chunk));
    child.stdin.end(sent);
    await once(child, 'close');
    expect(Buffer.concat(chunks).equals(sent)).toBe(true);
  });

  it('ends a command in its node on Ctrl-C', async () => {
    const { child, ended } = startQuorate(['exec', lab, 'node-1', '--', 'sh', '-c', 'echo up; exec sleep 4711']);
    await once(child.stdout, 'data');
    child.kill('SIGINT');
    expect((await ended).exitCode).toBe(130);
    const { stdout } = await quorate('exec', lab, 'node-1', '--', 'ps', '-eo', 'args');
    expect(stdout).not.toContain('sleep 4711');
  });

  // This test is slow, because it waits three times for 10 s for an unresponsive node.
  it('can be paused, disconnected, killed, stopped and started, also twice in a row, and refuses impossible actions', async () => {
    const node = async () => (await inspectWithCli(lab)).nodes[0];
    await quorateJson('pause', lab, 'node-1');
    await quorateJson('pause', lab);
    expect(await node()).toMatchObject({ state: 'paused', answers: { answers: false } });
    expect((await quorate('inspect', lab)).stdout).toMatch(/node-1 +node is paused/);
    expect(await quorate('start', lab, 'node-1')).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining(`quorate resume ${lab} node-1`) as string,
    });
    await quorateJson('resume', lab);
    await quorateJson('cut', lab, 'node-1');
    expect(await node()).toMatchObject({ state: 'running', cut: true });
    await quorateJson('restore', lab, 'node-1');
    await quorateJson('restore', lab, 'node-1');
    expect(await node()).toMatchObject({ cut: false });
    await quorateJson('kill', lab, 'node-1');
    expect(await quorate('exec', lab, 'node-1', 'true')).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining(`quorate start ${lab} node-1`) as string,
    });
    await quorateJson('start', lab);
    await quorateJson('restart', lab, 'node-1');
    await quorateJson('stop', lab);
    await quorateJson('stop', lab);
    expect(await node()).toMatchObject({ state: 'stopped' });
    await quorateJson('start', lab, 'node-1');
  }, 240_000);

  it('prints its events as JSON lines until Ctrl-C', async () => {
    const { child, ended } = startQuorate(['events', lab, '--json']);
    await once(child.stdout, 'data');
    await quorateJson('kill', lab, 'node-1');
    await quorateJson('start', lab, 'node-1');
    await quorateJson('stop', lab, 'node-1');
    child.kill('SIGINT');
    const { exitCode, stdout } = await ended;
    const ofNode = readEvents(stdout).filter((event) => event.type === 'node' && event.actor_name === 'node-1');
    expect(exitCode).toBe(0);
    expect(ofNode.map((event) => event.action)).toEqual(expect.arrayContaining(['kill', 'die', 'start']));
  });

  it('can be exported as a valid shell script', async () => {
    const { exitCode, stdout } = await quorate('script', lab);
    expect([exitCode, stdout.split('\n')[0]]).toEqual([0, '#!/bin/sh']);
    const path = join(folder, 'script.sh');
    writeFileSync(path, stdout);
    await promisify(execFile)('sh', ['-n', path]);
  });

  it('can be completed in bash, like commands, nodes and options', async () => {
    const script = `
      quorate() { ${process.execPath} ${cli} "$@"; }
      source <(quorate completion bash)
      COMP_CWORD=$((\${#COMP_WORDS[@]} - 1))
      _quorate
      echo "\${COMPREPLY[@]}"`;
    const complete = async (...words: string[]) => {
      const prepared = `COMP_WORDS=(quorate ${words.map((word) => `'${word}'`).join(' ')})`;
      return (await promisify(execFile)('bash', ['-c', `${prepared}\n${script}`])).stdout.trim();
    };
    expect(await complete('de')).toBe('deploy destroy');
    expect(await complete('inspect', lab.slice(0, 9))).toBe(lab);
    expect(await complete('shell', lab, '')).toMatch(/^node-1\sleader\sfollower/);
    expect(await complete('member', 'a')).toBe('add');
    expect(await complete('destroy', '--')).toBe('--mine --all --keep-snapshots --yes --json');
  });

  it('lists the actions of its recipe', async () => {
    const { stdout } = await quorate('do', lab);
    const [action] = recipes.get(recipe)?.info.actions ?? [];
    expect(stdout).toContain(action === undefined ? `The recipe of ${lab} has no actions.\n` : action.id);
  });

  it('comes back from a snapshot that was kept when it was destroyed', async () => {
    await quorateJson('start', lab);
    await quorateJson('snapshot', 'take', lab, 'kept');
    await quorateJson('destroy', lab, '--keep-snapshots');
    expect(await quorateJson('snapshot', 'list', lab)).toMatchObject([{ lab, name: 'kept', complete: true }]);
    await quorateJson('snapshot', 'restore', lab, 'kept');
    expect((await inspectWithCli(lab)).nodes).toMatchObject([{ name: 'node-1', state: 'running' }]);
    await quorateJson('snapshot', 'remove', lab, 'kept');
    expect(await quorateJson('snapshot', 'list', lab)).toEqual([]);
  });

  it('is destroyed with a receipt, and leaves nothing behind', async () => {
    const receipts = await quorateJson<{ lab: string; receipt: RemovalReceipt }[]>('destroy', lab, lab);
    expect(receipts).toMatchObject([{ lab, receipt: { remained: [] } }]);
    expect(receipts[0]?.receipt.removed.map(({ name }) => name).sort()).toEqual(parts.map((part) => `${lab}-${part}`));
    expect(await listLabObjectNames(engine, lab)).toEqual([]);
  });
}
