import type { DatabaseView } from '../../../../../shared/model/database.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { probeClients, type ProbedDatabase } from '../../../../core/observers/client-probe.ts';
import type { ObservedLab, OpenWatch, ProductWatch } from '../../../../core/observers/observed-lab.ts';
import type { OvsdbClients } from '../../client/causes.ts';
import { createOvsdbProbe } from '../../client/probe.ts';
import { ovnSources } from '../../info.ts';
import { getPacemakerSettings } from '../settings.ts';
import type { ClientRoutes } from '../../observe/routes/client-routes.ts';
import { getNodeTlsFiles } from '../../client/tls-files.ts';
import type { Observations } from '../../../../core/observers/observer.ts';

/** Passes the routes of clients from the observer of OVN to the probes, which wrap it. */
export type ShareRoutes = (routes: ClientRoutes) => void;

/**
 * Extends the observer of a Pacemaker lab with probes, which test whether clients can connect to the Northbound and the
 * Southbound. Clients only know the *shared address*: the virtual IP address, or that of the load balancer.
 * The probes get the databases from the inner observer, so that none runs during an outage that it already explains.
 * @param openInnerWatch opens the observer of the cluster, and of the load balancer if there is one. It must call
 *   `shareRoutes` with the routes that its observer of OVN has found
 */
export function watchPacemakerClients(
  lab: ObservedLab,
  openInnerWatch: (shareRoutes: ShareRoutes) => OpenWatch,
): ProductWatch {
  let routes: ClientRoutes | undefined;
  const observeInner = lab.nestWatch(openInnerWatch((found) => (routes = found)));
  const settings = getPacemakerSettings(lab.request);
  const wasDeployedWithTls = settings.nbProtocol === 'ssl' || settings.sbProtocol === 'ssl';
  const getTlsFiles = (node: string) =>
    routes?.getTlsFiles(node) ?? (wasDeployedWithTls ? getNodeTlsFiles(node) : null);
  const resultAddersById = new Map<string, AddProbeResults>(
    ovnSources.databases.map((database) => [database.id, startProbe(lab, database, { getTlsFiles })] as const),
  );
  const addProbeResults: AddProbeResults = (database) =>
    resultAddersById.get(database.id)?.(database) ?? { database, warnings: [] };
  return {
    getObservations: () => {
      const observations = observeInner();
      const probeResults = observations.databases.map(addProbeResults);
      return {
        ...observations,
        databases: probeResults.map(({ database }) => database),
        warnings: [...markFormingWarnings(observations), ...probeResults.flatMap(({ warnings }) => warnings)],
      };
    },
  };
}

/** Takes a database as its servers report it, and returns it with the latest results and warnings of its probe. */
type AddProbeResults = (database: DatabaseView) => ProbedDatabase;

/** Starts probing the shared address of one database in the background. */
function startProbe(
  lab: ObservedLab,
  database: (typeof ovnSources.databases)[number],
  clients: OvsdbClients,
): AddProbeResults {
  return probeClients(lab, {
    ...createOvsdbProbe(lab, database, clients),
    // Only the server that accepts writes is behind the shared address.
    getAddress: ({ clientAddress = null }, acceptsWrites) => (acceptsWrites ? clientAddress : null),
  });
}

/**
 * Hides the warnings about parts that a run has yet to start, by marking them as `unfinished`. Such warnings are not
 * shown while a run is forming the cluster.
 * - In a new cluster, these are all warnings. A cluster is new until its first chassis runs, which is started last.
 * - Otherwise, they are the warnings about nodes that are not completely set up, such as one that is being added.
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
