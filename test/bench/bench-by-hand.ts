import Docker from 'dockerode';
import { join } from 'node:path';
import { Images } from '../../electron/engines/images/images.ts';
import { compare, roundsOr, type Result } from './measure.ts';
import { deployActiveBackup } from './reference-active-backup.ts';
import { removeLab } from './reference-container.ts';
import { deployOpenattic } from './reference-openattic.ts';
import { deployPostgres } from './reference-postgres.ts';
import { openSubject, stepTimes, type Timed } from './subject.ts';

const rounds = roundsOr(8);
const reference = { name: 'bench-raw-sync', mgmt: '172.27.103' };

/**
 * Measures the time until a lab of `ovn-active-backup` is healthy, compared with a minimal deployment through direct
 * engine calls that uses the same image, daemons and commands.
 */
export const benchActiveBackup = (): Promise<Result[]> =>
  benchDeploy('ovn-active-backup deploy', 'ovn-active-backup', { demo: false }, deployActiveBackup);

/** Measures the deployment of PostgreSQL with two standbys, compared with direct engine calls. */
export const benchPostgres = (): Promise<Result[]> => benchDeploy('postgres deploy', 'postgres', {}, deployPostgres);

/** Measures the deployment of `openattic` (two hosts with one database), compared with direct engine calls. */
export const benchOpenattic = (): Promise<Result[]> =>
  benchDeploy('openattic deploy', 'openattic', {}, deployOpenattic);

async function benchDeploy(
  name: string,
  recipe: string,
  settings: Readonly<Record<string, boolean>>,
  deployReference: typeof deployPostgres,
): Promise<Result[]> {
  const docker = new Docker();
  const subject = await openSubject();
  const resources = join(import.meta.dirname, '..', 'resources', 'images');
  const images = new Images({ engine: await subject.workbench.engine.getByTarget(), imagesFolder: resources });
  const image = await images.ensure(recipe, () => {}, new AbortController().signal);
  const lab = 'bench-sync';
  const runs: Timed[] = [];
  try {
    const result = await compare({
      name,
      unit: 'ms',
      rounds,
      bar: 1.3,
      subject: async (round) => {
        try {
          const timed = await subject.deploy({ recipe, name: lab, settings });
          if (round > 0) runs.push(timed);
          return timed.ms;
        } finally {
          await subject.cleanUp(lab);
        }
      },
      reference: async () => {
        try {
          return await deployReference(docker, image, reference.name, reference.mgmt);
        } finally {
          await removeLab(docker, reference.name);
        }
      },
    });
    return [{ ...result, where: stepTimes(runs) }];
  } finally {
    await subject.close();
  }
}
