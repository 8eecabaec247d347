import { spawn } from 'node:child_process';
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FakeEngine } from './fake-engine.ts';

/** A node of a FakeEngine whose attached commands run as real processes on this machine. */
export interface LocalNode {
  readonly engine: FakeEngine;
  readonly id: string;
  /** A temporary folder for the test's files and sockets. */
  readonly folder: string;
  /** How many programs were started, and how many are still running. */
  readonly programs: { started: number; running: number };
  /** Kills the most recently started program, as if its node had died. */
  killProgram(): void;
  /** Sends a signal to the most recently started program. */
  signalProgram(signal: NodeJS.Signals): void;
  /** Removes the temporary folder. */
  remove(): void;
}

/** Creates and starts a {@link LocalNode}, so that programs meant for nodes can be tested without a container. */
export async function startLocalNode(): Promise<LocalNode> {
  const engine = new FakeEngine();
  engine.imageTags.add('i');
  const folder = mkdtempSync(join(tmpdir(), 'quorate-node-'));
  const programs = { started: 0, running: 0 };
  let kill: (signal: NodeJS.Signals) => void = () => {};
  engine.onAttach = (program) => {
    const [command = '', ...args] = program.command;
    const child = spawn(command, args, { env: { ...process.env, ...program.options.environment } });
    kill = (signal) => void child.kill(signal);
    // A program can exit without reading its input, so ignore write errors.
    child.stdin.on('error', () => undefined);
    programs.started++;
    programs.running++;
    child.on('close', (code) => {
      programs.running--;
      program.exit(code);
    });
    child.stdout.on('data', (bytes: Buffer) => program.print(bytes));
    child.stderr.on('data', (bytes: Buffer) => program.printError(bytes));
    program.onInput((bytes) => child.stdin.write(bytes));
    program.onInputEnd(() => child.stdin.end());
  };
  engine.copyLargeInto = (_id, { path, mode, content }) => {
    writeFileSync(path, '', { mode });
    for (const chunk of content) appendFileSync(path, chunk);
    return Promise.resolve(true);
  };
  const node = {
    name: folder,
    lab: 'a',
    node: 'node-1',
    image: 'i',
    networks: [],
    needs: [],
    memoryMiB: 256,
    pids: 100,
    environment: {},
    labels: {},
  };
  const id = await engine.nodes.create(node, new AbortController().signal);
  await engine.nodes.start(id);
  return {
    engine,
    id,
    folder,
    programs,
    killProgram: () => kill('SIGKILL'),
    signalProgram: (signal) => kill(signal),
    remove: () => rmSync(folder, { recursive: true }),
  };
}
