import Docker from 'dockerode';
import { join } from 'node:path';
import { Images } from '../../electron/engines/images/images.ts';
import { issueCertificate } from '../../resources/images/microovn/src/daemon/x509.ts';
import { compare, roundsOr, type Contest, type Result } from './measure.ts';
import { deployReference, removeReference, type ReferenceLab } from './reference.ts';
import { openSubject, stepTimes, type Timed } from './subject.ts';

const rounds = roundsOr(8);
const docker = new Docker();
const reference = { name: 'bench-raw', mgmt: '172.27.101', underlay: '172.27.102' };

/**
 * Time until a lab is healthy and its workloads have pinged each other, compared with the fewest engine calls with the
 * same image. Time of a destroy, compared with a forced removal. Cleaning up is not measured.
 */
export async function benchDeploy(parts: ReadonlySet<string>): Promise<Result[]> {
  const subject = await openSubject();
  const images = new Images({
    engine: await subject.workbench.engine.getByTarget(),
    imagesFolder: join(import.meta.dirname, '..', 'resources', 'images'),
  });
  const image = await images.ensure('ovn', () => {}, new AbortController().signal);
  const lab = 'bench-lab';
  const runs: Timed[] = [];
  const recordRun = (timed: Timed, round: number) => {
    if (round > 0) runs.push(timed);
    return timed.ms;
  };
  const deployed = (recipe: string) => async (round: number) => {
    try {
      return recordRun(await subject.deploy({ recipe, name: lab }), round);
    } finally {
      await subject.cleanUp(lab);
    }
  };
  const raw = (shape: ReferenceLab) => async () => {
    try {
      return await deployReference(docker, image, shape);
    } finally {
      await removeReference(docker, reference.name);
    }
  };
  const results: Result[] = [];
  const contest = async (of: Pick<Contest, 'name' | 'bar' | 'subject' | 'reference'>) => {
    runs.length = 0;
    const result = await compare({ unit: 'ms', rounds, ...of });
    results.push({ ...result, where: stepTimes(runs) });
  };
  try {
    if (parts.has('deploy-ovn-raft'))
      await contest({ name: 'ovn-raft deploy', bar: 1.1, subject: deployed('ovn-raft'), reference: raw(reference) });
    if (parts.has('deploy-microovn')) {
      const microovn = { bar: 1.5, subject: deployed('microovn') };
      await contest({ ...microovn, name: 'microovn deploy', reference: raw(reference) });
      await contest({
        ...microovn,
        name: "the same, against MicroOVN's own work",
        reference: raw(withKeys(reference)),
      });
    }
    if (parts.has('destroy'))
      await contest({
        name: 'destroy',
        bar: 1.1,
        subject: async (round) => {
          await subject.deploy({ recipe: 'ovn-raft', name: lab });
          return recordRun(await subject.destroy(lab), round);
        },
        reference: async () => {
          await deployReference(docker, image, reference);
          return removeReference(docker, reference.name);
        },
      });
  } finally {
    await subject.close();
  }
  return results;
}

/**
 * Adds TLS keys like MicroOVN's to the reference lab. They are generated in advance, so that their generation is not
 * timed.
 */
function withKeys(lab: ReferenceLab): ReferenceLab {
  const issuer = issueCertificate({ subject: [['CN', 'bench CA']], validityDays: 1, isCa: true });
  const { key, certificate } = issueCertificate({ subject: [['CN', 'bench']], validityDays: 1, issuer });
  return { ...lab, keys: { key, cert: certificate, ca: issuer.certificate } };
}
