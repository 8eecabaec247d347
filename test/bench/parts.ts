import { benchActiveBackup, benchOpenattic, benchPostgres } from './bench-by-hand.ts';
import { benchDeploy } from './bench-deploy.ts';
import { benchIdle } from './bench-backend.ts';
import { benchCanvas } from './bench-canvas.ts';
import { benchChallenge } from './bench-challenge.ts';
import { benchChecker } from './bench-checker.ts';
import { benchCli } from './bench-cli.ts';
import { benchCloud } from './bench-cloud.ts';
import { benchCopy } from './bench-copy.ts';
import { benchData, dataParts } from './bench-data.ts';
import { benchFolders, folderParts } from './bench-folders.ts';
import { benchForward } from './bench-forward.ts';
import { benchHome } from './bench-home.ts';
import { benchHosts } from './bench-hosts.ts';
import { benchLinks } from './bench-links.ts';
import { benchList } from './bench-list.ts';
import { benchLxd } from './bench-lxd.ts';
import { benchMachines } from './bench-machines.ts';
import { benchNetwork } from './bench-network.ts';
import { benchPacemaker } from './bench-pacemaker.ts';
import { benchParsers } from './bench-parsers.ts';
import { benchLeader } from './bench-leader.ts';
import { benchStart } from './bench-page.ts';
import { benchSizes } from './bench-sizes.ts';
import { benchSnapshots } from './bench-snapshots.ts';
import { benchTerminal } from './bench-terminal.ts';
import { benchUpgrade } from './bench-upgrade.ts';
import { benchWalkthrough } from './bench-walkthrough.ts';
import { benchWatching } from './bench-watching.ts';
import { benchDisks } from './bench-disks.ts';
import { benchLayer } from './bench-layer.ts';
import { benchProve } from './bench-prove.ts';
import { benchRun } from './bench-run.ts';
import { benchTenfold } from './bench-tenfold.ts';
import type { Result } from './measure.ts';
import { benchLogMemory } from './bench-log-memory.ts';
import { benchIncusOvn } from './bench-incus-ovn.ts';

/** Parts that share their set-up. `run` gets the names of all parts that were chosen. */
export interface Parts {
  readonly names: readonly string[];
  readonly run: (chosen: ReadonlySet<string>) => Promise<Result[]>;
}

/** All parts of the benchmark, in the order in which they run. docs/reference/benchmarks.md has their results. */
export const allParts: readonly Parts[] = [
  { names: ['cli'], run: benchCli },
  { names: ['list'], run: benchList },
  { names: ['idle'], run: benchIdle },
  { names: ['deploy-ovn-raft', 'deploy-microovn', 'destroy'], run: benchDeploy },
  { names: ['throughput', 'terminal'], run: benchTerminal },
  { names: ['cp', 'logs'], run: benchCopy },
  { names: dataParts, run: benchData },
  { names: ['canvas'], run: benchCanvas },
  { names: ['network'], run: benchNetwork },
  { names: ['cloud-600', 'cloud-6000'], run: benchCloud },
  { names: ['leader'], run: benchLeader },
  { names: ['page'], run: benchStart },
  { names: ['deploy-lxd', 'deploy-lxd-7'], run: benchLxd },
  { names: ['deploy-incus-ovn'], run: benchIncusOvn },
  { names: ['deploy-ovn-active-backup'], run: benchActiveBackup },
  { names: ['deploy-ovn-pacemaker'], run: benchPacemaker },
  { names: ['snapshot', 'restore'], run: benchSnapshots },
  { names: ['upgrade'], run: benchUpgrade },
  { names: ['deploy-layer'], run: benchLayer },
  { names: ['disks'], run: benchDisks },
  { names: ['prove'], run: benchProve },
  { names: ['tenfold'], run: benchTenfold },
  { names: ['links'], run: benchLinks },
  { names: ['forward'], run: benchForward },
  { names: ['run'], run: benchRun },
  { names: ['jump', 'walkthrough'], run: benchWalkthrough },
  { names: ['challenge'], run: benchChallenge },
  { names: ['parsers'], run: benchParsers },
  { names: ['checker'], run: benchChecker },
  { names: ['deploy-postgres'], run: benchPostgres },
  { names: ['deploy-openattic'], run: benchOpenattic },
  { names: folderParts, run: benchFolders },
  { names: ['machines'], run: benchMachines },
  { names: ['deploy-hosts', 'hosts'], run: benchHosts },
  { names: ['sizes', 'observing'], run: benchSizes },
  { names: ['log-memory'], run: benchLogMemory },
  { names: ['watching'], run: benchWatching },
  { names: ['home'], run: benchHome },
];
