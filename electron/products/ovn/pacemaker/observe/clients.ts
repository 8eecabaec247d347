import type { DatabaseView } from '../../../../../shared/model/database.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { addressOn } from '../../../../engines/nodes/addresses.ts';
import { probeClients, type Probed } from '../../../../core/observers/client-probe.ts';
import type { ObservedLab, OpenWatch, Watch } from '../../../../core/observers/observed-lab.ts';
import { ovsdbProbe } from '../../client/probe.ts';
import { ovnSources } from '../../info.ts';
import { masterIp, remotes } from '../commands.ts';
import { settingsOf } from '../settings.ts';
import { certificateOf } from '../tls.ts';
import type { Observations } from '../../../../core/observers/observer.ts';

/**
 * Wraps the observer of a Pacemaker lab to probe the only address that clients know: the virtual one, or that of the
 * load balancer. It wraps all other observers, so that no probe runs during an outage that one of them explains.
 */
export function watchClients(lab: ObservedLab, behind: OpenWatch): Watch {
  const observe = lab.nest(behind);
  const settings = settingsOf(lab.request);
  const probes = new Map<string, (database: DatabaseView) => Probed>(
    ovnSources.databases.map((database) => {
      const id = database.id === 'sb' ? 'sb' : 'nb';
      const usesTls = settings[`${id}Protocol`] === 'ssl';
      const probe = probeClients(lab, {
        ...ovsdbProbe(lab, database, { tlsOf: (node) => (usesTls ? certificateOf(node) : null) }),
        addressOf: ({ node }, writes) => {
          const mgmt = addressOn(lab.nodes.named(node), 'mgmt')?.replace(/\.\d+$/, '');
          return writes && mgmt !== undefined
            ? remotes(masterIp({ mgmt, underlay: '' }, settings), settings)[id]
            : null;
        },
      });
      return [database.id, probe] as const;
    }),
  );
  const probed = (database: DatabaseView) => probes.get(database.id)?.(database) ?? { database, warnings: [] };
  return {
    current: () => {
      const observations = observe();
      const probeResults = observations.databases.map(probed);
      return {
        ...observations,
        databases: probeResults.map(({ database }) => database),
        warnings: [...whileForming(observations), ...probeResults.flatMap(({ warnings }) => warnings)],
      };
    },
  };
}

/**
 * Marks as unfinished the warnings about parts that a run has yet to start, so that they are hidden while it runs. A
 * new cluster has no quorum, then no promoted server, then no address. The chassis of a node is started last, when all
 * of that works.
 */
export function whileForming({
  warnings,
  unfinished = new Set(),
  services,
}: Pick<Observations, 'warnings' | 'unfinished' | 'services'>): readonly Warning[] {
  const isNew = unfinished.size > 0 && ![...services.values()].flat().includes('chassis');
  return warnings.map((warning) =>
    isNew || unfinished.has(warning.node ?? '') ? { ...warning, unfinished: true } : warning,
  );
}
