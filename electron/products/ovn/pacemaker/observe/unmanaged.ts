import { listed } from '../../../../../shared/text/sentences.ts';
import type { CrmMon } from './crm-mon.ts';

/** A resource that Pacemaker does not manage at the moment. */
export interface Unmanaged {
  /** Nodes on which it is not managed, sorted. */
  readonly nodes: readonly string[];
  /** The setting that causes it, e.g. `maintenance-mode=true`. */
  readonly why: string;
  /** The command that ends it. */
  readonly fix: string;
  /** The promoted instance is not managed either, so that no other is promoted when it fails. */
  readonly promoted: boolean;
}

/** Null if Pacemaker manages all instances of the resource. */
export function unmanagedIn({ instances, maintenance, nodes }: CrmMon, resource: string): Unmanaged | null {
  const own = instances.filter(({ id }) => id === resource);
  const unmanaged = own.filter(({ managed }) => !managed);
  if (unmanaged.length === 0) return null;
  const inMaintenance = nodes.filter(({ status }) => status.includes('maintenance')).map(({ name }) => name);
  const [why, fix] = maintenance
    ? ['maintenance-mode=true', 'pcs property set maintenance-mode=false']
    : inMaintenance.length > 0
      ? [
          `${listed(inMaintenance)} ${inMaintenance.length === 1 ? 'is' : 'are'} in maintenance`,
          `pcs node unmaintenance ${inMaintenance.join(' ')}`,
        ]
      : ['is-managed=false', `pcs resource manage ${resource}`];
  const promoted = !own.some(({ managed, role }) => managed && role === 'Promoted');
  return { nodes: unmanaged.flatMap((one) => one.nodes).toSorted(), why, fix, promoted };
}
