import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { startLocally, type LocalProgram } from '../../../test/fakes/engines/local-program.ts';
import { StreamDemultiplexer } from './demux.ts';
import { buildNodeProgramCommand } from './program.ts';
import { NodeAgent } from './agent.ts';

let local: LocalProgram;
let agent: NodeAgent;

beforeEach(() => {
  local = startLocally(buildNodeProgramCommand('agent'));
  agent = new NodeAgent(local.stream, () => {});
});

afterEach(async () => {
  agent.close();
  await local.exited;
});

/** Runs a shell command, and collects its output. */
function shell(line: string, environment: Readonly<Record<string, string>> = {}, reads = false) {
  const { stream, readExitStatus } = agent.start({ argv: ['sh', '-c', line], environment, readsStdin: reads });
  const printed = { stdout: Buffer.alloc(0), stderr: Buffer.alloc(0) };
  const demux = new StreamDemultiplexer((name, bytes) => (printed[name] = Buffer.concat([printed[name], bytes])));
  stream.on('data', (chunk: Buffer) => demux.feed(chunk));
  const ended = once(stream, 'close').then(async () => ({
    stdout: printed.stdout.toString(),
    stderr: printed.stderr.toString(),
    code: (await readExitStatus()).code,
  }));
  return { stream, ended };
}

test('runs several commands at once, each with its own output, environment and exit code', async () => {
  expect(await agent.hasStarted).toBe(true);
  const slow = shell('sleep 0.3; echo "$WHO"; exit 3', { WHO: 'slow = one' });
  const fast = shell('echo out; echo err >&2; kill -9 $$');
  expect(await fast.ended).toEqual({ stdout: 'out\n', stderr: 'err\n', code: 137 });
  expect(await slow.ended).toEqual({ stdout: 'slow = one\n', stderr: '', code: 3 });
  expect(agent.isIdle).toBe(true);
});

test('does not block a command that writes a lot while it still reads', async () => {
  const text = 'ä\n'.repeat(400_000);
  const cat = shell('cat', {}, true);
  cat.stream.end(text);
  const { stdout, code } = await cat.ended;
  expect([stdout.length, stdout === text, code]).toEqual([text.length, true, 0]);
});

test('ends a command at once, without an exit code, if the program has ended before', async () => {
  await agent.hasStarted;
  const closed = once(local.stream, 'close');
  agent.close();
  await closed;
  expect(await shell('echo late').ended).toEqual({ stdout: '', stderr: '', code: null });
});

test('closes the input of a command that does not need it', async () => {
  expect(await shell('cat; echo done').ended).toMatchObject({ stdout: 'done\n', code: 0 });
});

test('blocks a command while its output is not read', async () => {
  const { stream, readExitStatus } = agent.start({
    argv: ['sh', '-c', 'yes | head -c 3000000'],
    environment: {},
    readsStdin: false,
  });
  await shell('sleep 0.3').ended;
  expect(await readExitStatus()).toEqual({ running: true, code: null });
  let length = 0;
  const demux = new StreamDemultiplexer((_, bytes) => (length += bytes.length));
  stream.on('data', (chunk: Buffer) => demux.feed(chunk));
  await once(stream, 'close');
  expect(length).toBe(3_000_000);
});

test('ends a command although a daemon that it started still writes', async () => {
  const { ended } = shell('(sleep 0.2; echo late; echo "$?" >&2; sleep 0.1) & echo started');
  expect(await ended).toEqual({ stdout: 'started\n', stderr: '', code: 0 });
});

test('reports a missing program with the exit code of a shell', async () => {
  const { stream, readExitStatus } = agent.start({ argv: ['/no such program'], environment: {}, readsStdin: false });
  let text = '';
  const demux = new StreamDemultiplexer((name, bytes) => (text += `${name}: ${bytes.toString()}`));
  stream.on('data', (chunk: Buffer) => demux.feed(chunk));
  await once(stream, 'close');
  expect([text, (await readExitStatus()).code]).toEqual([
    'stderr: exec: "/no such program": No such file or directory\n',
    127,
  ]);
});

test('ends with its input, but not before its commands', async () => {
  const { ended } = shell('sleep 0.3; echo whole');
  expect(await agent.hasStarted).toBe(true);
  agent.close();
  expect(await local.exited).toBe(0);
  // After the end of its input, the agent sends no more output.
  expect(await ended).toMatchObject({ stdout: '', code: null });
});

test('takes no more than its window of input while the command does not read, and all of it afterwards', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-agent-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const gate = join(folder, 'gate');
  await shell('mkfifo "$GATE"', { GATE: gate }).ended;
  const { stream, ended } = shell('read go < "$GATE"; wc -c', { GATE: gate }, true);
  let sent = 0;
  for (let chunk = 0; chunk < 64; chunk++) stream.write(Buffer.alloc(65_536), () => sent++);
  stream.end();
  await shell('true').ended;
  expect(sent).toBeLessThan(20);
  await shell('echo > "$GATE"', { GATE: gate }).ended;
  expect(await ended).toMatchObject({ stdout: `${64 * 65_536}\n`, code: 0 });
});

test('drops the input of a command that has closed it', async () => {
  const { stream, ended } = shell('exec <&-; echo $$; exec sleep 30', {}, true);
  const [frame] = await once(stream, 'data');
  for (let chunk = 0; chunk < 64; chunk++) await new Promise((resolve) => stream.write(Buffer.alloc(65_536), resolve));
  process.kill(Number(frame.subarray(8).toString()));
  expect((await ended).code).toBe(143);
});

test('lets the time of `timeout` run out on request, so that the command can still report', async () => {
  const argv = ['timeout', '600', 'sh', '-c', 'trap "echo ended; exit" TERM; echo started; sleep 600 & wait'];
  const started = agent.start({ argv, environment: {}, readsStdin: false });
  let printed = '';
  started.stream.on('data', (chunk: Buffer) => (printed += chunk.toString()));
  await once(started.stream, 'data');
  started.expire?.();
  await once(started.stream, 'close');
  expect([(await started.readExitStatus()).code, printed.includes('ended')]).toEqual([124, true]);
});

test('gives a command only its plain timeout once Quorate is gone', async () => {
  const argv = ['timeout', '600', 'sh', '-c', 'echo started; sleep 600'];
  const { stream } = agent.start({ argv, environment: {}, readsStdin: false, unattendedTimeoutMs: 1 });
  await once(stream, 'data');
  agent.close();
  // The agent outlives its commands.
  expect(await Promise.race([local.exited.then(() => 'exited'), pause(20_000, 'runs', { ref: false })])).toBe('exited');
}, 30_000);
