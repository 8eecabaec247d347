import Docker from 'dockerode';
import { run, timed, withLab } from './commands.ts';
import { compare, format, roundsOr, type Result } from './measure.ts';
import { removeLab } from './reference-container.ts';
import { deployPostgres } from './reference-postgres.ts';

const [lab, raw] = ['bench-disks', 'bench-raw-disks'];

const table = 'CREATE TABLE IF NOT EXISTS bench (n int)';
const loop = 'DO $$ BEGIN FOR n IN 1..3000 LOOP INSERT INTO bench VALUES (n); COMMIT; END LOOP; END $$';

const write = (name: string) => timed(() => run('docker', ['exec', `${name}-node-1`, 'psql', '-c', table, '-c', loop]));

/** Synced commits in a lab of `postgres` without `diskFaults`, compared with the same servers started by hand. */
export async function benchDisks(): Promise<Result[]> {
  const docker = new Docker();
  const result = await withLab(lab, ['postgres'], async () => {
    const { Image: image } = await docker.getContainer(`${lab}-node-1`).inspect();
    try {
      await deployPostgres(docker, image, raw, '172.27.111');
      const sides = { subject: () => write(lab), reference: () => write(raw) };
      return await compare({
        name: 'commits without diskFaults',
        unit: 'ms',
        rounds: roundsOr(10),
        bar: 1.1,
        ...sides,
      });
    } finally {
      await removeLab(docker, raw);
    }
  });
  const filtered = await withLab(lab, ['postgres', '--set', 'diskFaults=true'], () => write(lab));
  return [{ ...result, where: [`${format(filtered / result.subject.median)} times as long with diskFaults=true`] }];
}
