import Docker from 'dockerode';
import { join } from 'node:path';
import { Images } from '../../electron/engines/images/images.ts';
import { compare, roundsOr, type Result } from './measure.ts';
import { deployPacemakerReference, removePacemakerReference } from './reference-pacemaker.ts';
import { openSubject, stepTimes, type Timed } from './subject.ts';

const docker = new Docker();
const lab = 'bench-pacemaker';
const raw = { name: 'bench-pacemaker-raw', mgmt: '172.27.104', underlay: '172.27.105' };

/**
 * Time until a lab of OVN on Pacemaker is healthy, compared with the fewest engine calls for the same daemons and
 * commands.
 */
export async function benchPacemaker(): Promise<Result[]> {
  const subject = await openSubject();
  const resources = join(import.meta.dirname, '..', 'resources', 'images');
  const images = new Images({ engine: await subject.workbench.engine.getByTarget(), imagesFolder: resources });
  const image = await images.ensure('pacemaker', () => {}, new AbortController().signal);
  const runs: Timed[] = [];
  try {
    const result = await compare({
      name: 'ovn-pacemaker deploy',
      unit: 'ms',
      rounds: roundsOr(4),
      bar: 1.3,
      subject: async (round) => {
        try {
          // No workloads, because the reference has none either.
          const timed = await subject.deploy({ recipe: 'ovn-pacemaker', name: lab, settings: { demo: false } });
          if (round > 0) runs.push(timed);
          return timed.ms;
        } finally {
          await subject.cleanUp(lab);
        }
      },
      reference: async () => {
        try {
          return await deployPacemakerReference(docker, image, raw);
        } finally {
          await removePacemakerReference(docker, raw);
        }
      },
    });
    return [{ ...result, where: stepTimes(runs) }];
  } finally {
    await subject.close();
  }
}
