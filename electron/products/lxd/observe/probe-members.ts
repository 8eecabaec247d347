import { LabError } from '../../../../shared/errors.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import { probeClients, type Probed } from '../../../core/observers/client-probe.ts';
import type { NodeSources } from '../../../core/observers/node-sources.ts';
import type { ObservedLab } from '../../../core/observers/observed-lab.ts';
import { probePeers } from '../../../core/observers/peer-probe.ts';
import { explain } from '../../../core/recipes/causes.ts';
import { knownCauses } from './causes.ts';
import { clientUrl, tryToReach, tryWrite } from './client-request.ts';
import type { DaemonSource } from './daemon-source.ts';
import { credibleMembers, type Evidence } from './evidence.ts';
import type { LxdSources } from './sources.ts';

/** The timeout for a probe from one follower to another. */
const linkTimeoutMs = 8000;

/**
 * Adds the results of the network probes to the database view, and returns it with their warnings. The watch calls it
 * for every observation.
 */
export type ProbeMembers = (database: DatabaseView, evidence: Evidence, leader: string | null) => Probed;

/**
 * Starts the network probes of an LXD lab: test writes from a client to the voters, and connections between the
 * followers. They only run from nodes whose certificates the cluster accepts.
 */
export function probeMembers(lab: ObservedLab, sources: LxdSources, daemons: NodeSources<DaemonSource>): ProbeMembers {
  let nodesWithAcceptedCertificates: readonly string[] = [];
  let listCauses: (node: string) => ReturnType<typeof knownCauses> = () => [];
  const serves = (node: string) => daemons.of(node)?.serves === true;
  const clients = probeClients(lab, {
    addressOf: ({ node, address }) =>
      serves(node) && address !== null ? clientUrl(daemons.of(node)?.clientAddress ?? null, address) : null,
    attempt: (attempt) => tryWrite(attempt, sources),
    explain: ({ node, quote, error }) => explain(quote, listCauses(node), error.reason),
    canRunOn: (node) => nodesWithAcceptedCertificates.includes(node),
  });
  const peers = probePeers(lab, {
    code: 'member/no-link',
    isCheap: false,
    includes: (node) => nodesWithAcceptedCertificates.includes(node) && serves(node),
    whyBlocked: async ({ address }, sockets) => {
      try {
        await tryToReach(
          { sockets, address: `https://${address}`, timeout: linkTimeoutMs * sockets.timeoutFactor },
          sources,
        );
        return null;
      } catch (error) {
        if (!(error instanceof LabError)) throw error;
        return error.code === 'source/silent' ? error.message : null;
      }
    },
  });
  return (database, evidence, leader) => {
    nodesWithAcceptedCertificates = credibleMembers(evidence, leader);
    listCauses = (node) => knownCauses({ lab: lab.request.name, evidence, leader }, node);
    const probed = clients(database);
    const { databases, warnings } = peers({ databases: [probed.database], warnings: probed.warnings });
    return { database: databases[0] ?? database, warnings };
  };
}
