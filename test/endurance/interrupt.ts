import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { docker } from '../e2e/docker.ts';
import { stepLine } from '../engine/killed-backend.ts';
import { startQuorate, testStateEnvironment, type QuorateResult } from '../engine/quorate.ts';
import { listRunningContainers } from '../engine/row-writer.ts';
import { shuffleBySeed } from '../runner/sample.ts';
import type { KillLab } from './kill-lab.ts';

/** Kills every process that was started in a node from outside, with its children, so that the running step fails. */
const killCommandsScript = String.raw`for pid in $(pgrep -P 0); do
  [ "$pid" = 1 ] || [ "$pid" = $$ ] || { pkill -KILL -P "$pid"; kill -KILL "$pid"; }
done; true`;

/** How long commands keep being killed at most, since many steps run none or retry theirs. */
const failingMs = 10_000;

async function failCommands(lab: string, isRunning: () => boolean): Promise<void> {
  for (const endAt = Date.now() + failingMs; isRunning() && Date.now() < endAt; await sleep(100)) {
    const containers = await listRunningContainers(lab);
    // A container can stop at any moment.
    await Promise.allSettled(containers.map((id) => docker('exec', id, 'sh', '-c', killCommandsScript)));
  }
}

/** Draws a whole number below `count`, which depends only on the seed. */
const draw = (seed: string, count: number) => shuffleBySeed([...Array(count).keys()], seed)[0] ?? 0;

/**
 * Runs a command, and interrupts it shortly after one of its steps. The seed chooses the step and the way: SIGKILL,
 * Ctrl-C, or a failure of its commands in the nodes.
 * @param steps about how many steps it has, unless it reports their number. With 0, the engine's first event counts
 * @returns its result, and a description of the interruption
 */
export async function runAndInterrupt(
  lab: KillLab,
  args: readonly string[],
  { seed, steps }: { readonly seed: string; readonly steps: number | undefined },
): Promise<QuorateResult & { readonly interruption: string }> {
  const [way] = shuffleBySeed(['killed', 'cancelled', 'failed'] as const, `${seed} way`);
  const firstEvent = lab.nthEvent(1);
  const { child, ended } = startQuorate(args, testStateEnvironment);
  let interruption = 'ended before its interruption';
  let interrupting: Promise<void> | undefined;
  const interrupt = async (moment: string) => {
    await sleep(50 * draw(`${seed} delay`, 6));
    if (child.exitCode !== null) return;
    interruption = `${way} after ${moment}`;
    if (way === 'failed') await failCommands(lab.name, () => child.exitCode === null);
    else child.kill(way === 'killed' ? 'SIGKILL' : 'SIGINT');
  };
  if (steps === 0) void firstEvent.came.then(() => (interrupting ??= interrupt("the engine's first event")));
  // A command can have several runs, each of which numbers its steps from 1.
  let stepCount = 0;
  createInterface({ input: child.stderr }).on('line', (line) => {
    const [, step, total, title] = stepLine.exec(line) ?? [];
    if (step === undefined) return;
    // After the last step, there is nothing left to interrupt.
    const choices = Math.max(1, steps ?? Number(total ?? 6) - 1);
    if (++stepCount > draw(`${seed} step`, choices)) interrupting ??= interrupt(`step ${stepCount}, ${title}`);
  });
  const result = await ended;
  firstEvent.stop();
  await interrupting;
  return { ...result, interruption };
}
