import type { DatabaseView } from '../../../../../shared/model/database.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { findNodeAddress } from '../../../../engines/nodes/addresses.ts';
import { probeClients, type ProbedDatabase } from '../../../../core/observers/client-probe.ts';
import type { ObservedLab, OpenWatch, ProductWatch } from '../../../../core/observers/observed-lab.ts';
import { createOvsdbProbe } from '../../client/probe.ts';
import { ovnSources } from '../../info.ts';
import { getMasterIp, formatMasterRemotes } from '../commands.ts';
import { getPacemakerSettings } from '../settings.ts';
import { getPacemakerTlsFiles } from '../tls.ts';
import type { Observations } from '../../../../core/observers/observer.ts';

/**
 * Wraps the observer of a Pacemaker lab to probe the only address that clients know: the virtual one, or that of the
 * load balancer. It wraps all other observers, so that no probe runs during an outage that one of them explains.
 */
export function watchPacemakerClients(lab: ObservedLab, behind: OpenWatch): ProductWatch {
  const observe = lab.nestWatch(behind);
  const settings = getPacemakerSettings(lab.request);
  const probes = new Map<string, (database: DatabaseView) => ProbedDatabase>(
    ovnSources.databases.map((database) => {
      const id = database.id === 'sb' ? 'sb' : 'nb';
      const usesTls = settings[`${id}Protocol`] === 'ssl';
      const probe = probeClients(lab, {
        ...createOvsdbProbe(lab, database, { getTls: (node) => (usesTls ? getPacemakerTlsFiles(node) : null) }),
        getAddress: ({ node }, acceptsWrites) => {
          // Only the server that accepts writes is behind the shared address, so other servers get no address. `mgmt`
          // is the first three bytes of the management network.
          const mgmt = findNodeAddress(lab.nodes.findByName(node), 'mgmt')?.replace(/\.\d+$/, '');
          return acceptsWrites && mgmt !== undefined
            ? formatMasterRemotes(getMasterIp({ mgmt, underlay: '' }, settings), settings)[id]
            : null;
        },
      });
      return [database.id, probe] as const;
    }),
  );
  const probeDatabase = (database: DatabaseView) => probes.get(database.id)?.(database) ?? { database, warnings: [] };
  return {
    current: () => {
      const observations = observe();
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
 * Marks as unfinished the warnings about parts that a run has yet to start, so that they are hidden while it runs. A
 * new cluster has no quorum, then no promoted server, then no address. The chassis of a node is started last, when all
 * of that works.
 */
export function markFormingWarnings({
  warnings,
  unfinished = new Set(),
  services,
}: Pick<Observations, 'warnings' | 'unfinished' | 'services'>): readonly Warning[] {
  const isNewCluster = unfinished.size > 0 && ![...services.values()].flat().includes('chassis');
  return warnings.map((warning) =>
    isNewCluster || unfinished.has(warning.node ?? '') ? { ...warning, unfinished: true } : warning,
  );
}
