import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, onTestFinished } from 'vitest';
import { startQuorate } from './quorate.ts';
import { until } from './until.ts';

/** Runs Docker's command line against the engine under test. Podman accepts the same API. */
export async function docker(...args: readonly string[]): Promise<string> {
  const env = { ...process.env, DOCKER_HOST: process.env['CONTAINER_HOST'] ?? process.env['DOCKER_HOST'] };
  return (await promisify(execFile)('docker', args, { env, maxBuffer: 64 * 1024 * 1024 })).stdout.trim();
}

/** Returns the image of a lab's nodes. It has the product's clients, so it can stand for an application's image. */
export const getNodeImage = (lab: string): Promise<string> =>
  docker('inspect', '--format', '{{.Config.Image}}', `${lab}-node-1`);

/** Lists the containers and networks whose names start with this text. */
export async function listEngineObjects(prefix: string): Promise<readonly string[]> {
  const lists = await Promise.all([
    docker('ps', '--all', '--format', '{{.Names}}'),
    docker('network', 'ls', '--format', '{{.Name}}'),
    docker('volume', 'ls', '--format', '{{.Name}}'),
  ]);
  return lists
    .flatMap((list) => list.split('\n'))
    .filter((name) => name.startsWith(prefix))
    .toSorted();
}

/** Creates a folder that is removed after the file's tests, and returns it with a function that writes into it. */
export function createTestFolder(): {
  readonly folder: string;
  readonly write: (name: string, text: string) => string;
} {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-run-'));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  const write = (name: string, text: string) => (writeFileSync(join(folder, name), text), join(folder, name));
  return { folder, write };
}

/** Starts `quorate run`, and resolves when its output matches. If it outlives the test, it gets Ctrl-C. */
export async function startRun(args: readonly string[], pattern: RegExp) {
  const started = startQuorate(['run', ...args]);
  let output = '';
  for (const stream of [started.child.stdout, started.child.stderr])
    stream.on('data', (data: Buffer) => (output += data.toString()));
  onTestFinished(async () => {
    started.child.kill('SIGINT');
    await started.ended;
  }, 120_000);
  const readOutput = () => output;
  const probe = () => {
    const match = pattern.exec(output);
    if (match === null && started.child.exitCode !== null) throw new Error(`quorate run has ended:\n${output}`);
    return match;
  };
  return { ...started, match: await until(probe, readOutput, 180_000), readOutput };
}
