import Docker from 'dockerode';
import { join } from 'node:path';
import { Images } from '../../electron/engines/images/images.ts';
import { incusOvn } from '../../electron/products/incus-ovn/incus-ovn.ts';
import { uplinkHostImage } from '../../electron/products/incus-ovn/nodes.ts';
import { compare, roundsOr, type Result } from './measure.ts';
import { deployPlanReference, removePlanReference } from './reference-plan.ts';
import { openSubject, stepTimes, type Timed } from './subject.ts';

const docker = new Docker();
const lab = 'bench-cloud';

/** Time until the instances of `incus-ovn` have their traffic, compared with the same commands by `docker exec`. */
export async function benchIncusOvn(): Promise<Result[]> {
  const subject = await openSubject();
  try {
    const images = new Images({
      engine: await subject.workbench.engine.getByTarget(),
      imagesFolder: join(import.meta.dirname, '..', 'resources', 'images'),
    });
    const ensure = (name: string) => images.ensure(name, () => {}, new AbortController().signal);
    const { kind: recipe, parameters, memoryMiB = 0 } = incusOvn.info;
    const settings = Object.fromEntries(parameters.map(({ key, default: value }) => [key, value]));
    const steps = incusOvn.planDeploy({
      request: { name: `${lab}-raw`, recipe, nodes: 3, memoryMiB, settings },
      subnets: { mgmt: '172.27.120', underlay: '172.27.121' },
      image: await ensure(incusOvn.image),
      otherImages: new Map([[uplinkHostImage, await ensure(uplinkHostImage)]]),
      resources: { nodes: [], networks: [], listingErrors: [] },
      view: null,
    });
    const runs: Timed[] = [];
    const result = await compare({
      name: 'incus-ovn deploy of three',
      unit: 'ms',
      rounds: roundsOr(3),
      bar: 1.2,
      subject: async (round) => {
        try {
          const timed = await subject.deploy({ recipe, name: lab });
          if (round > 0) runs.push(timed);
          return timed.ms;
        } finally {
          await subject.cleanUp(lab);
        }
      },
      reference: () => deployPlanReference(docker, steps).finally(() => removePlanReference(docker, steps)),
    });
    return [{ ...result, where: stepTimes(runs) }];
  } finally {
    await subject.close();
  }
}
