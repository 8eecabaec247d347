import type { DatabaseView } from '../../../../../shared/model/database.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { findNodeAddress } from '../../../../engines/nodes/addresses.ts';
import { probeClients, type ProbedDatabase } from '../../../../core/observers/client-probe.ts';
import type { ObservedLab, OpenWatch, ProductWatch } from '../../../../core/observers/observed-lab.ts';
import { createOvsdbProbe } from '../../client/probe.ts';
import { ovnSources } from '../../info.ts';
import { getVirtualIp, formatMasterRemotes } from '../commands.ts';
import { getPacemakerSettings } from '../settings.ts';
import { getPacemakerTlsFiles } from '../tls.ts';
import type { Observations } from '../../../../core/observers/observer.ts';

/**
 * Wraps the observer of a Pacemaker lab to probe the only address that clients know: the virtual one, or that of the
 * load balancer. It is the outermost observer, so that no probe runs during an outage that an inner one explains.
 */
export function watchPacemakerClients(lab: ObservedLab, openInnerWatch: OpenWatch): ProductWatch {
  const observeInner = lab.nestWatch(openInnerWatch);
  const settings = getPacemakerSettings(lab.request);
  const probes = new Map<string, (database: DatabaseView) => ProbedDatabase>(
    ovnSources.databases.map((database) => {
      const id = database.id === 'sb' ? 'sb' : 'nb';
      const usesTls = settings[`${id}Protocol`] === 'ssl';
      const probe = probeClients(lab, {
        ...createOvsdbProbe(lab, database, { getTlsFiles: (node) => (usesTls ? getPacemakerTlsFiles(node) : null) }),
        getAddress: ({ node }, acceptsWrites) => {
          // Only the server that accepts writes is behind the shared address, so other servers get no address.
          const mgmtSubnetPrefix = findNodeAddress(lab.nodes.findByName(node), 'mgmt')?.replace(/\.\d+$/, '');
          return acceptsWrites && mgmtSubnetPrefix !== undefined
            ? formatMasterRemotes(getVirtualIp({ mgmt: mgmtSubnetPrefix, underlay: '' }, settings), settings)[id]
            : null;
        },
      });
      return [database.id, probe] as const;
    }),
  );
  const probeDatabase = (database: DatabaseView) => probes.get(database.id)?.(database) ?? { database, warnings: [] };
  return {
    getObservations: () => {
      const observations = observeInner();
      const probeResults = observations.databases.map(probeDatabase);
      return {
        ...observations,
        databases: probeResults.map(({ database }) => database),
        warnings: [...markFormingWarnings(observations), ...probeResults.flatMap(({ warnings }) => warnings)],
      };
    },
  };
}

/**
 * Marks as `unfinished` the warnings about parts that a run has yet to start, so that they are hidden during that run.
 * These are the warnings about nodes that are not completely set up, and all warnings of a new cluster. A cluster is
 * new until its first chassis runs, which is started last.
 */
export function markFormingWarnings({
  warnings,
  unfinishedMembers: unfinishedNodes = new Set(),
  services,
}: Pick<Observations, 'warnings' | 'unfinishedMembers' | 'services'>): readonly Warning[] {
  const isNewCluster = unfinishedNodes.size > 0 && ![...services.values()].flat().includes('chassis');
  return warnings.map((warning) =>
    isNewCluster || unfinishedNodes.has(warning.node ?? '') ? { ...warning, unfinished: true } : warning,
  );
}
