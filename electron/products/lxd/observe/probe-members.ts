import { LabError } from '../../../../shared/errors.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import { probeClients, type ProbedDatabase } from '../../../core/observers/client-probe.ts';
import type { NodeSources } from '../../../core/observers/node-sources.ts';
import type { ObservedLab } from '../../../core/observers/observed-lab.ts';
import { probePeers } from '../../../core/observers/peer-probe.ts';
import { explainError } from '../../../core/recipes/causes.ts';
import { listLxdKnownCauses } from './causes.ts';
import { getClientUrl, tryToReachDaemon, tryLxdWrite } from './client-request.ts';
import type { DaemonSource } from './daemon-source.ts';
import { listNodesWithAcceptedCertificates, type ClusterEvidence } from './evidence.ts';
import type { LxdSources } from './sources.ts';

/** The timeout for a probe from one follower to another. */
const peerProbeTimeoutMs = 8000;

/**
 * Adds the results of the network probes to the database view, and returns that view with the probes' warnings. The
 * observer calls it for every observation.
 */
export type MemberProbe = (database: DatabaseView, evidence: ClusterEvidence, leader: string | null) => ProbedDatabase;

/**
 * Starts the network probes of an LXD lab: test writes from a client to the voters, and connections between the
 * followers. They only run from nodes whose certificates the cluster accepts.
 */
export function createMemberProbe(
  lab: ObservedLab,
  sources: LxdSources,
  daemons: NodeSources<DaemonSource>,
): MemberProbe {
  // The returned function updates these two with each observation, and the probes read them in the background.
  let nodesWithAcceptedCertificates: readonly string[] = [];
  let listKnownFailureCauses: (node: string) => ReturnType<typeof listLxdKnownCauses> = () => [];
  const isServing = (node: string) => daemons.get(node)?.isServing === true;
  const addClientResults = probeClients(lab, {
    getAddress: ({ node, address }) =>
      isServing(node) && address !== null ? getClientUrl(daemons.get(node)?.clientAddress ?? null, address) : null,
    attempt: (attempt) => tryLxdWrite(attempt, sources),
    explainFailure: ({ node, quote, error }) => explainError(quote, listKnownFailureCauses(node), error.reason),
    canRunOn: (node) => nodesWithAcceptedCertificates.includes(node),
  });
  const addPeerResults = probePeers(lab, {
    code: 'member/no-link',
    isCheap: false,
    includesNode: (node) => nodesWithAcceptedCertificates.includes(node) && isServing(node),
    findBlockage: async ({ address }, sockets) => {
      try {
        await tryToReachDaemon(
          { sockets, address: `https://${address}`, timeout: peerProbeTimeoutMs * sockets.timeoutFactor },
          sources,
        );
        return null;
      } catch (error) {
        if (!(error instanceof LabError)) throw error;
        // An error response still shows that the daemon can be reached.
        return error.code === 'source/silent' ? error.message : null;
      }
    },
  });
  return (database, evidence, leader) => {
    nodesWithAcceptedCertificates = listNodesWithAcceptedCertificates(evidence, leader);
    listKnownFailureCauses = (node) => listLxdKnownCauses({ labName: lab.request.name, evidence, leader }, node);
    const withClientResults = addClientResults(database);
    const { databases, warnings } = addPeerResults({
      databases: [withClientResults.database],
      warnings: withClientResults.warnings,
    });
    return { database: databases[0] ?? database, warnings };
  };
}
