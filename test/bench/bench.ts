import { loadavg } from 'node:os';
import { benchActiveBackup, benchOpenattic, benchPostgres } from './bench-by-hand.ts';
import { benchDeploy } from './bench-deploy.ts';
import { benchIdle } from './bench-backend.ts';
import { benchCanvas } from './bench-canvas.ts';
import { benchHosts } from './bench-hosts.ts';
import { benchLxd } from './bench-lxd.ts';
import { benchMachines } from './bench-machines.ts';
import { benchPacemaker } from './bench-pacemaker.ts';
import { benchParsers } from './bench-parsers.ts';
import { benchLeader } from './bench-leader.ts';
import { benchStart } from './bench-page.ts';
import { benchSizes } from './bench-sizes.ts';
import { benchSnapshots } from './bench-snapshots.ts';
import { benchTerminal } from './bench-terminal.ts';
import { benchWalkthrough } from './bench-walkthrough.ts';
import { line, table, type Result } from './measure.ts';

const all = [...'abcdefghijklmnopqrstuvwx'];
/**
 * The parts to run, or all if none is given. `a` to `c`: deploy and destroy of OVN, `d`: terminals, `e`: the canvas, `f`: time until a new leader is
 * shown, `g`: the idle backend, `h`: start of the page, `i` and `j`: LXD, `k`: active-backup, `l`: Pacemaker, `m` and `n`: snapshots, `o` and `p`:
 * walkthroughs, `q`: parsers, `r`: PostgreSQL, `s`: sizes, `t` and `u`: an Incus cluster, `v`: virtual machines, `w`: cost of observing a lab,
 * `x`: openATTIC.
 */
const wanted = new Set(process.argv.slice(2).length > 0 ? process.argv.slice(2) : all);
const load = () => `load average of the last minute: ${(loadavg()[0] ?? 0).toFixed(2)}`;
const wants = (...parts: string[]) => parts.some((part) => wanted.has(part));

const results: Result[] = [];
/** Runs a part. If it fails, this is reported and the other parts still run. */
const part = async (isWanted: boolean, run: () => Promise<Result[]>) => {
  if (!isWanted) return;
  try {
    const found = await run();
    results.push(...found);
    for (const result of found) {
      process.stdout.write(`${line(result)}\n`);
      for (const where of result.where ?? []) process.stdout.write(`    ${where}\n`);
    }
  } catch (error) {
    process.stdout.write(`A part failed: ${error instanceof Error ? error.stack : String(error)}\n`);
  }
};

process.stdout.write(`Start, ${load()}\n`);
await part(wants('a', 'b', 'c'), () => benchDeploy(wanted));
await part(wants('d'), benchTerminal);
await part(wants('e'), benchCanvas);
await part(wants('f'), benchLeader);
await part(wants('g'), benchIdle);
await part(wants('h'), benchStart);
await part(wants('i', 'j'), () => benchLxd(wanted));
await part(wants('k'), benchActiveBackup);
await part(wants('l'), benchPacemaker);
await part(wants('m', 'n'), () => benchSnapshots(wanted));
await part(wants('o', 'p'), () => benchWalkthrough(wanted));
await part(wants('q'), benchParsers);
await part(wants('r'), benchPostgres);
await part(wants('x'), benchOpenattic);
await part(wants('v'), benchMachines);
await part(wants('t', 'u'), () => benchHosts(wanted));
await part(wants('s', 'w'), () => benchSizes(wanted));
process.stdout.write(`End, ${load()}\n\n${table(results)}\n`);
