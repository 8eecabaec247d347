import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { compare, roundsOr, type Result } from './measure.ts';
import { ended, openSubject, stepTimes, type Timed } from './subject.ts';

const lab = 'bench-upgrade';
const node = 'node-2';

const byHand = `
dpkg --install /var/cache/upgrade/*.deb && systemctl restart etcd &&
  until etcdctl --command-timeout=1s endpoint health; do sleep 0.05; done`;

/** The upgrade of one node of `etcd` until it works again, compared with the same commands by `docker exec`. */
export async function benchUpgrade(): Promise<Result[]> {
  const subject = await openSubject();
  const { client } = subject;
  const runs: Timed[] = [];
  const inOlderLab = async (upgrade: () => Promise<unknown>) => {
    try {
      await subject.deploy({ recipe: 'etcd', name: lab, settings: { version: 'previous' } });
      const begun = performance.now();
      await upgrade();
      return performance.now() - begun;
    } finally {
      await subject.cleanUp(lab);
    }
  };
  const upgrade = async () => {
    const begun = performance.now();
    const run = await ended(client, (await client.call('lab.action', { lab, action: 'upgrade', node })).runId);
    runs.push({ run, ms: performance.now() - begun });
  };
  try {
    const result = await compare({
      name: 'upgrade of a node',
      unit: 'ms',
      rounds: roundsOr(5),
      bar: 1.5,
      subject: () => inOlderLab(upgrade),
      reference: () => inOlderLab(() => promisify(execFile)('docker', ['exec', `${lab}-${node}`, 'sh', '-c', byHand])),
    });
    return [{ ...result, where: stepTimes(runs.slice(1)) }];
  } finally {
    await subject.close();
  }
}
