import { virtualIpResource } from '../commands.ts';
import { listAddressResources } from './cib.ts';
import { isFenceAgent } from './crm-mon.ts';
import { listNeededResources } from './dependencies.ts';
import { chooseBestReport } from './node-reports.ts';
import type { PacemakerWarningFacts } from './warning-facts.ts';

/** Tells what depends on a resource, a group or a clone. */
export interface ResourceNeeds {
  /** Whether the database servers cannot run without it. */
  isNeededByServers(id: string): boolean;
  /** Whether the clients' address cannot be on a node without it. */
  isNeededByAddress(id: string): boolean;
  /** Whether clients or a failover depend on it: through the servers, the address, or as a fence device in use. */
  isNeeded(id: string): boolean;
}

/**
 * Works out which resources OVN depends on. Until the CIB has been read, these are the ones that the recipe creates. A
 * resource that blocks a failover in another way, e.g. by a rule, still shows in the forecast.
 */
export function findResourceNeeds({ cib, databaseResource, reports }: PacemakerWarningFacts): ResourceNeeds {
  const dependencies = cib?.dependencies ?? { parts: {}, needs: [] };
  const status = chooseBestReport(reports)?.clusterView?.pacemaker;
  const fenceDevices =
    status?.isFencingEnabled === true ? status.instances.filter(({ agent }) => isFenceAgent(agent)) : [];
  const createTest = (resources: readonly string[]) => {
    const needed = listNeededResources(dependencies, resources);
    // The instances of a globally unique clone have a number, e.g. `Exporter:1`.
    return (id: string) => needed.has(id.replace(/:\d+$/, ''));
  };
  const addresses = cib === null ? [virtualIpResource] : listAddressResources(cib, databaseResource);
  return {
    isNeededByServers: createTest([databaseResource]),
    isNeededByAddress: createTest(addresses),
    isNeeded: createTest([databaseResource, ...addresses, ...fenceDevices.map(({ id }) => id)]),
  };
}
