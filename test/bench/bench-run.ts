import { quorate, run, timed, withLab } from './commands.ts';
import { compare, roundsOr, type Result } from './measure.ts';

/**
 * One recipe for each way in which the variables are read: by a script, from a node's processes, from those and its
 * certificates, and from all servers, with and without a shared address.
 */
const recipes = ['postgres', 'etcd', 'ovn-raft', 'lxd', 'ovn-active-backup', 'ovn-pacemaker'];

/** `quorate run LAB -- true`, compared with `docker run` on the same network plus the start of Quorate. */
export async function benchRun(): Promise<Result[]> {
  const results: Result[] = [];
  for (const recipe of recipes) {
    const lab = `bench-run-${recipe}`;
    results.push(await withLab(lab, [recipe], () => measure(recipe, lab)));
  }
  return results;
}

async function measure(recipe: string, lab: string): Promise<Result> {
  const image = (await run('docker', ['inspect', '--format', '{{.Config.Image}}', `${lab}-node-1`])).stdout.trim();
  return compare({
    name: `run in ${recipe}`,
    unit: 'ms',
    rounds: roundsOr(12),
    bar: 1.5,
    subject: () => timed(() => quorate('run', lab, '--no-input', '--image', image, '--', 'true')),
    reference: () =>
      timed(async () => {
        await quorate('--version');
        await run('docker', ['run', '--rm', '--network', `${lab}-mgmt`, image, 'true']);
      }),
  });
}
