import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { formatShellLine } from '../../shared/text/shell-line.ts';
import { cli, quorate, timed } from './commands.ts';
import { untilIdle } from './idle-machine.ts';
import { compare, comparison, limit, roundsOr, type Result } from './measure.ts';
import { withOtherVersion } from './other-version.ts';
import { plainEnvironment } from './plain-environment.ts';
import { checksOf, lookByHand, ownChecks } from './reference-look.ts';

const recipes = Object.entries(ownChecks);
const prefix = 'bench-list-';
const rounds = roundsOr(8);

/** `list` with five labs of three nodes, compared with Quorate's start and one engine exec in each node at once. */
export async function benchList(): Promise<Result[]> {
  const results = await withFiveLabs(quorate, async () => {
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
    ];
    const samples: number[] = [];
    while (samples.length < rounds) samples.push(await measureTimeToFirstName());
    return [...whole, limit({ name: 'their names on a terminal', unit: 'ms', judged: 'median', bar: 300, samples })];
  });
  // Each version gets labs of its own, because an older one does not observe those of a newer recipe folder.
  const sideBySide = await withOtherVersion(async (other) =>
    comparison(
      { name: 'list of five labs, against the other version', unit: 'ms', bar: 1 },
      await sampleList(quorate),
      await sampleList(other),
    ),
  );
  return [...results, ...sideBySide];
}

async function withFiveLabs<T>(version: typeof quorate, use: () => Promise<T>): Promise<T> {
  const deployed: string[] = [];
  try {
    for (const [recipe] of recipes) {
      await version('deploy', recipe, '--name', `${prefix}${recipe}`);
      deployed.push(`${prefix}${recipe}`);
    }
    return await use();
  } finally {
    await Promise.all(deployed.map((lab) => version('destroy', lab)));
  }
}

const sampleList = (version: typeof quorate) =>
  withFiveLabs(version, async () => {
    const samples: number[] = [];
    while (samples.length <= rounds) samples.push(await timed(() => version('list')));
    // The first round fills the caches.
    return samples.slice(1);
  });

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
