import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { formatShellLine } from '../../shared/text/shell-line.ts';
import { cli, quorate, timed } from './commands.ts';
import { untilIdle } from './idle-machine.ts';
import { compare, limit, roundsOr, type Result } from './measure.ts';
import { compareWithOtherVersion } from './other-version.ts';
import { plainEnvironment } from './plain-environment.ts';
import { checksOf, lookByHand, ownChecks } from './reference-look.ts';

const recipes = Object.entries(ownChecks);
const prefix = 'bench-list-';
const rounds = roundsOr(8);

/** `list` with five labs of three nodes, compared with Quorate's start and one engine exec in each node at once. */
export async function benchList(): Promise<Result[]> {
  const deployed: string[] = [];
  try {
    for (const [recipe] of recipes) {
      await quorate('deploy', recipe, '--name', `${prefix}${recipe}`);
      deployed.push(`${prefix}${recipe}`);
    }
    const against = (name: string, command: (checks: string) => readonly string[]) =>
      compare({
        name,
        unit: 'ms',
        rounds,
        bar: 1.5,
        subject: () => timed(() => quorate('list')),
        reference: () =>
          timed(() => lookByHand(recipes.map(([recipe, checks]) => [`${prefix}${recipe}`, command(checks)]))),
      });
    const whole = [
      await against('list of five labs', () => ['true']),
      await against("the same, against the products' own commands", checksOf),
      ...(await compareWithOtherVersion(['list'], rounds)),
    ];
    const samples: number[] = [];
    while (samples.length < rounds) samples.push(await measureTimeToFirstName());
    return [...whole, limit({ name: 'their names on a terminal', unit: 'ms', judged: 'median', bar: 300, samples })];
  } finally {
    await Promise.all(deployed.map((lab) => quorate('destroy', lab)));
  }
}

/**
 * Returns the milliseconds until `quorate list` prints the first lab name. It runs under util-linux's `script`, which
 * gives it a terminal.
 */
async function measureTimeToFirstName(): Promise<number> {
  await untilIdle();
  const begun = performance.now();
  const child = spawn('script', ['-qec', formatShellLine([process.execPath, cli, 'list']), '/dev/null'], {
    env: { ...plainEnvironment, TERM: 'xterm' },
    timeout: 60_000,
  });
  let ms = Infinity;
  child.stdout.on('data', (bytes: Buffer) => {
    if (bytes.includes(prefix)) ms = Math.min(ms, performance.now() - begun);
  });
  await once(child, 'close');
  return ms;
}
