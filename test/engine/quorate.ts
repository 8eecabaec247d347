import { execFile, spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import type { LabSummary, LabView } from '../../shared/model/lab.ts';
import { pendingTunnelChecks, expectTunnels } from './tunnels.ts';
import type { Inspection } from '../../shared/public/inspection.ts';

const run = promisify(execFile);
const root = join(import.meta.dirname, '..', '..');
/** Absolute path of the bundled command line. */
export const cli = join(root, 'dist', 'cli.js');

/** Bundles the command line if its sources have changed. */
export async function buildCli(): Promise<void> {
  await run(process.execPath, [join(root, 'electron', 'setup', 'build.mjs')]);
}

/** The exit code and output of a `quorate` command. */
export interface QuorateResult {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * An environment that gives the tests their own state folder, so that their drill results stay separate from those of
 * the user who runs them.
 */
export const testStateEnvironment = { XDG_STATE_HOME: join(import.meta.dirname, '..', 'output', 'state') };

/**
 * Returns the environment for commands. It drops extra certificates, with which Node 20 takes 60 ms longer to start.
 */
const usualEnvironment = () => ({ ...process.env, ...testStateEnvironment, NODE_EXTRA_CA_CERTS: undefined });

/** Runs the command line in its own process, for up to four minutes. Does not throw if the exit code is not 0. */
export async function quorate(...args: readonly string[]): Promise<QuorateResult> {
  scheduleTunnelCheck(args);
  try {
    const { stdout, stderr } = await run(process.execPath, [cli, ...args], {
      timeout: 240_000,
      maxBuffer: 64 * 1024 * 1024,
      env: usualEnvironment(),
    });
    return { exitCode: 0, stdout, stderr };
  } catch (thrown) {
    const ended = thrown as { code?: unknown; killed?: boolean; stdout?: string; stderr?: string };
    if (ended.killed === true) throw new Error(`quorate ${args.join(' ')} took too long:\n${ended.stderr}`);
    if (typeof ended.code !== 'number') throw thrown;
    return { exitCode: ended.code, stdout: ended.stdout ?? '', stderr: ended.stderr ?? '' };
  }
}

/** Like {@link quorate} with `--json`, and returns the parsed output. @throws if the exit code is not 0 */
export async function quorateJson<T>(...args: readonly string[]): Promise<T> {
  const ended = await quorate(...args, '--json');
  if (ended.exitCode !== 0) throw new Error(`quorate ${args.join(' ')} ended with ${ended.exitCode}:\n${ended.stderr}`);
  return JSON.parse(ended.stdout) as T;
}

/**
 * Runs `quorate inspect`, and converts its JSON back to a `LabView`, so that tests can use the model's functions on it.
 */
export const inspectWithCli = async (lab: string): Promise<LabView> =>
  asView(await quorateJson<Inspection>('inspect', lab));

function asView({ nodes, warnings, ...rest }: Inspection): LabView {
  const toModelRemedy = ({ flow, ...remedy }: { readonly do: string; readonly flow?: string }) =>
    flow === undefined
      ? { ...remedy, do: remedy.do.replace('restore', 'reconnect') }
      : { ...remedy, do: 'action', action: flow };
  return {
    ...rest,
    nodes: nodes.map(({ aside, ...node }) => (aside === undefined ? node : { ...node, auxiliary: aside })),
    warnings: warnings.map((one) =>
      one.remedies === undefined ? one : { ...one, remedies: one.remedies.map(toModelRemedy) },
    ),
  } as unknown as LabView;
}

/**
 * Starts the command line without a terminal, for tests that write to it, send it a signal or read its output
 * early.
 */
export function startQuorate(
  args: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): { readonly child: ChildProcessWithoutNullStreams; readonly ended: Promise<QuorateResult> } {
  scheduleTunnelCheck(args, environment);
  const child = spawn(process.execPath, [cli, ...args], { env: { ...usualEnvironment(), ...environment } });
  const closed = once(child, 'close') as Promise<[number]>;
  const ended = Promise.all([closed, text(child.stdout), text(child.stderr)]).then(
    ([[exitCode], stdout, stderr]): QuorateResult => ({ exitCode, stdout, stderr }),
  );
  return { child, ended };
}

/**
 * If the command brings a node back, schedules a check of its lab's tunnels for after the test. The check is skipped if
 * the lab is gone by then.
 */
function scheduleTunnelCheck(args: readonly string[], environment: Readonly<Record<string, string>> = {}): void {
  const [verb = '', lab] = args[0] === 'snapshot' ? args.slice(1) : args;
  if (lab === undefined || !['start', 'restart', 'resume', 'restore', 'drill'].includes(verb)) return;
  const startCommand = (...commandArgs: readonly string[]) => startQuorate(commandArgs, environment);
  pendingTunnelChecks.set(lab, async () => {
    const labs = JSON.parse((await startCommand('list', '--json').ended).stdout) as readonly LabSummary[];
    if (!labs.some(({ name, nodes }) => name === lab && nodes.length > 1)) return;
    const view = asView(JSON.parse((await startCommand('inspect', lab, '--json').ended).stdout) as Inspection);
    await expectTunnels(view, (node, ...command) => startCommand('exec', lab, node, '--', ...command).ended);
  });
}
