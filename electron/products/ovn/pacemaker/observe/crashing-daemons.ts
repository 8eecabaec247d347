import type { Quote } from '../../../../../shared/model/quote.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { findExitError, type ServiceReport } from '../../../../core/recipes/service-poller.ts';
import { corosyncLog, pacemakerLog } from '../logs.ts';
import type { ClusterDaemon } from './node-cluster-view.ts';

/** A daemon of the cluster that exits after each start. */
export interface DaemonCrash {
  readonly daemon: ClusterDaemon;
  /** The last error in its log. Null if there is none. */
  readonly quote: Quote | null;
}

/** Finds the daemon that keeps exiting on a node, or returns null. Corosync comes first, since Pacemaker needs it. */
export function findDaemonCrash(report: ServiceReport | null): DaemonCrash | null {
  const daemon = (['corosync', 'pacemaker'] as const).find((name) => report?.services.get(name)?.isCrashing === true);
  if (report === null || daemon === undefined) return null;
  return { daemon, quote: findExitError(report, daemon === 'corosync' ? corosyncLog : pacemakerLog) };
}

/** Describes a crash, without a full stop. It has no remedy: the supervisor already starts the daemon each second. */
export function describeDaemonCrash(
  node: string,
  { daemon, quote }: DaemonCrash,
): Pick<Warning, 'message' | 'fix' | 'quote'> {
  const [name, firstStep] =
    daemon === 'corosync'
      ? ['Corosync', `Correct the error first, e.g. in /etc/corosync on ${node}`]
      : ['Pacemaker', `Correct the cause that its log on ${node} names`];
  return {
    message: `${name} keeps exiting on ${node}`,
    fix: `Starting it again does not help. ${firstStep}. It then starts by itself.`,
    ...(quote === null ? {} : { quote }),
  };
}
