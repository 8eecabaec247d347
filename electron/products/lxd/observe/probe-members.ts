import { LabError } from '../../../../shared/errors.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import { isSilent } from '../../../../shared/verdict/client-result.ts';
import { withLinkFaultEffects } from '../../../../shared/verdict/mark-links.ts';
import { probeClients, type ProbedDatabase } from '../../../core/observers/client-probe.ts';
import type { NodeSources } from '../../../core/observers/node-sources.ts';
import type { ObservedLab } from '../../../core/observers/observed-lab.ts';
import { probePeers } from '../../../core/observers/peer-probe.ts';
import { explainError } from '../../../core/recipes/causes.ts';
import { adviseWaitingForVanished, listLxdKnownCauses } from './causes.ts';
import { getClientUrl, isTransactionFailure, tryToReachDaemon, tryLxdWrite } from './client-request.ts';
import type { DaemonSource } from './daemon-source.ts';
import { listNodesWithAcceptedCertificates, type ClusterEvidence } from './evidence.ts';
import type { LxdSources } from './sources.ts';

/** The timeout for a probe from one follower to another. */
const peerProbeTimeoutMs = 8000;

/**
 * Adds the latest results of the network probes to the database view, and returns that view with the probes' warnings.
 * The observer calls it for every observation.
 * @param evidence what the observer has read from the members, such as their certificates
 */
export type MemberProbe = (database: DatabaseView, evidence: ClusterEvidence, leader: string | null) => ProbedDatabase;

/**
 * Starts the two network probes of an LXD lab, which repeat in the background:
 * - The client probe tries a write through each member, as a client on another node would.
 * - The peer probe connects from follower to follower, since a blocked route there can break the next election.
 * Both only run from nodes whose certificates the cluster accepts. From any other node they would always fail.
 */
export function createMemberProbe(
  lab: ObservedLab,
  sources: LxdSources,
  daemons: NodeSources<DaemonSource>,
): MemberProbe {
  // The returned function updates these with each observation, and the probes read them in the background.
  let nodesWithAcceptedCertificates: readonly string[] = [];
  let listKnownFailureCauses: (node: string) => ReturnType<typeof listLxdKnownCauses> = () => [];
  let waitAdvice: ReturnType<typeof adviseWaitingForVanished> = null;
  const isApiResponding = (node: string) => daemons.get(node)?.isServing === true;
  const addClientResults = probeClients(lab, {
    getAddress: (replica) => {
      const { node, address: clusterAddress } = replica;
      const daemon = daemons.get(node);
      // A daemon that is known to be starting is left alone, but one whose status is unknown may still serve clients.
      if (daemon === undefined || clusterAddress === null || !(daemon.isServing || isSilent(replica))) return null;
      // Clients use the address in the setting `core.https_address`, or else the one that the other members use.
      return getClientUrl(daemon.clientAddress, daemon.toIpAddress(clusterAddress));
    },
    attempt: (attempt) => tryLxdWrite(attempt, sources),
    explainFailure: ({ node, quote, error }) =>
      (isTransactionFailure(quote.text) ? waitAdvice : null) ??
      explainError(quote, listKnownFailureCauses(node), error.reason),
    canRunOn: (node) => nodesWithAcceptedCertificates.includes(node),
  });
  const addPeerResults = probePeers(lab, {
    code: 'member/no-link',
    // Each test is a whole HTTPS request, so it is repeated only rarely.
    isCheap: false,
    includesNode: (node) => nodesWithAcceptedCertificates.includes(node) && isApiResponding(node),
    // Returns the error message if the route to `address` is blocked, and otherwise null.
    findBlockage: async ({ address }, sockets) => {
      try {
        await tryToReachDaemon(
          { sockets, address: `https://${address}`, timeout: peerProbeTimeoutMs * sockets.timeoutFactor },
          sources,
        );
        return null;
      } catch (error) {
        if (!(error instanceof LabError)) throw error;
        // Only silence means a blocked route. An error response still shows that the daemon can be reached.
        const gotNoResponse = error.code === 'source/silent';
        return gotNoResponse ? error.message : null;
      }
    },
  });
  return (database, evidence, leader) => {
    nodesWithAcceptedCertificates = listNodesWithAcceptedCertificates(evidence, leader);
    listKnownFailureCauses = (node) => listLxdKnownCauses({ labName: lab.request.name, evidence, leader }, node);
    waitAdvice = adviseWaitingForVanished(withLinkFaultEffects(database, lab.links));
    const withClientResults = addClientResults(database);
    // The peer probe takes and returns a list of databases, which here has only one entry.
    const { databases, warnings } = addPeerResults({
      databases: [withClientResults.database],
      warnings: withClientResults.warnings,
    });
    return { database: databases[0] ?? database, warnings };
  };
}
