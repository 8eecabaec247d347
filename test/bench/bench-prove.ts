import { setTimeout as delay } from 'node:timers/promises';
import { quorate, run, timed, withLab } from './commands.ts';
import { compare, roundsOr, type Result } from './measure.ts';

const lab = 'bench-prove';

const write = 'until ovn-nbctl --timeout=1 set nb_global . external_ids:bench=$$; do :; done';

const rejoined = `
until ovsdb-client wait unix:/var/run/ovn/ovnnb_db.sock OVN_Northbound connected &&
  ovsdb-client wait unix:/var/run/ovn/ovnsb_db.sock OVN_Southbound connected &&
  [ "$(ovn-appctl -t ovn-controller connection-status)" = connected ]; do sleep 0.05; done`;

/**
 * The waits of a proof, in milliseconds: `steady` is how long a headline must stay unchanged, and `hold` is the time
 * after a kill before a write counts. See `electron/features/trials/proof/`.
 */
interface Waits {
  readonly steady: number;
  readonly hold: number;
}

/**
 * `prove` of three `ovn-raft` nodes, compared with the same kills, elections and starts by the engine's own commands:
 * at once, and with the waits of a proof's checks.
 */
export async function benchProve(): Promise<Result[]> {
  const inNewLab = (work: () => Promise<unknown>) => () => withLab(lab, ['ovn-raft'], () => timed(work));
  const subject = inNewLab(() => quorate('prove', lab, '--yes'));
  const against = (name: string, waits: Waits) =>
    compare({ name, unit: 'ms', rounds: roundsOr(3), bar: 1.5, subject, reference: inNewLab(() => byHand(waits)) });
  return [
    await against('prove', { steady: 0, hold: 0 }),
    await against('the same, against kills with its waits', { steady: 2000, hold: 4000 }),
  ];
}

/** Kills and restarts each node with Docker's own commands. As in a proof, the new lab's leader goes last. */
async function byHand({ steady, hold }: Waits): Promise<void> {
  const on = (k: number, script: string) =>
    run('docker', ['exec', `${lab}-node-${k}`, 'timeout', '60', 'sh', '-c', script]);
  await delay(steady);
  for (const k of [2, 3, 1]) {
    await delay(steady);
    const held = delay(hold);
    await run('docker', ['kill', `${lab}-node-${k}`]);
    await Promise.all([on(k === 2 ? 3 : 2, write), held]);
    await run('docker', ['start', `${lab}-node-${k}`]);
    await on(k, rejoined);
  }
}
