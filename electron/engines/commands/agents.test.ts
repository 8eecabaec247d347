import { once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { afterEach, expect, test } from 'vitest';
import { startLocally } from '../../../test/fakes/engines/local-program.ts';
import { LabError } from '../../../shared/errors.ts';
import type { FoundNode } from '../found-resources.ts';
import { NodeAgents } from './agents.ts';
import type { NodeSessions, ExecSession } from '../node-sessions.ts';

/** How long the agents in these tests wait for the next command, in ms. */
const linger = 40;

/** The sessions of an engine whose only node is this machine. */
class LocalSessions implements NodeSessions {
  /** Commands that were started through the engine. */
  readonly started: string[] = [];
  isPaused = false;

  /** @param before a command that runs before each program */
  constructor(private readonly before = 'true') {}

  start(_id: string, command: readonly string[]): Promise<ExecSession> {
    if (this.isPaused) return Promise.reject(new LabError('node/not-running', 'It is paused.'));
    this.started.push(command[0] ?? '');
    const { stream } = startLocally(['sh', '-c', `${this.before}; exec "$@"`, 'sh', ...command]);
    const exitCode = () => Promise.resolve({ running: false, code: 127 });
    return Promise.resolve({ execTag: 'mark', stream, readExitStatus: exitCode, resize: () => Promise.resolve() });
  }

  inspectNode(): Promise<FoundNode> {
    return Promise.resolve({ state: this.isPaused ? 'paused' : 'running' } as FoundNode);
  }
}

let agents: NodeAgents | null = null;
afterEach(() => agents?.close());

async function codeOf(line: string): Promise<number | null> {
  const started = await agents?.start('node', ['sh', '-c', line], { stdin: false });
  if (started === undefined) throw new Error('no agents');
  started.stream.resume();
  await once(started.stream, 'close');
  return (await started.readExitStatus()).code;
}

test('starts one agent for all commands of a node, and another one after a pause', async () => {
  const engine = new LocalSessions();
  agents = new NodeAgents(engine, linger);
  expect(await Promise.all([codeOf('exit 1'), codeOf('exit 2')])).toEqual([1, 2]);
  expect(await codeOf('exit 3')).toBe(3);
  expect(engine.started).toEqual(['perl']);
  await pause(3 * linger);
  expect(await codeOf('exit 4')).toBe(4);
  expect(engine.started).toEqual(['perl', 'perl']);
});

test('loses no command that arrives while the agent ends', async () => {
  agents = new NodeAgents(new LocalSessions(), linger);
  for (let wait = linger - 6; wait < linger + 6; wait++) {
    expect(await codeOf('exit 5')).toBe(5);
    await pause(wait);
  }
});

test('keeps a slowly starting agent until its first command', async () => {
  agents = new NodeAgents(new LocalSessions(`sleep ${(4 * linger) / 1000}`), linger);
  expect(await codeOf('exit 6')).toBe(6);
});

test('refuses commands on a paused node, even if it has an agent', async () => {
  const engine = new LocalSessions();
  agents = new NodeAgents(engine, 10_000);
  expect(await codeOf('exit 7')).toBe(7);
  engine.isPaused = true;
  await expect(codeOf('exit 8')).rejects.toMatchObject({ code: 'node/not-running' });
});

test('starts each command through the engine if the node has no Perl', async () => {
  const engine = new LocalSessions('if [ "$1" = perl ]; then exit 127; fi');
  agents = new NodeAgents(engine, linger);
  await codeOf('true');
  await codeOf('true');
  expect(engine.started).toEqual(['perl', 'sh', 'sh']);
});
