import { LabError } from '../../../../shared/errors.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import { findCauseLine } from '../../../../shared/text/cause-line.ts';
import { withLinkFaultEffects } from '../../../../shared/verdict/mark-links.ts';
import { findNodeAddress } from '../../../engines/nodes/addresses.ts';
import { probeClients, type ClientProbe, type ProbedDatabase } from '../../observers/client-probe.ts';
import type { ObservedLab } from '../../observers/observed-lab.ts';
import { sanitiseScriptText } from '../sanitise-script-text.ts';
import type { RecipeFile } from '../format/recipe-file.ts';
import { buildMemberVariables, folderLabNetwork, buildScriptArgv } from '../run-script.ts';

/**
 * Creates a function that adds two things to a database's view: the effect of link faults, and whether clients can
 * reach its servers. Reachability is only probed for the canary's database, with the canary's `probe` and
 * `probeFollower` scripts. Such a script runs on another node, and gets the server's address as `$server`.
 * @param explain returns the advice for a failed probe
 */
export function createCanaryProber(
  { canary, databases }: RecipeFile,
  lab: ObservedLab,
  explain: ClientProbe['explainFailure'],
): (database: DatabaseView) => ProbedDatabase {
  const applyLinkFaultsOnly = (database: DatabaseView): ProbedDatabase => ({
    database: withLinkFaultEffects(database, lab.links),
    warnings: [],
  });
  const canaryDatabase = databases.find(({ id }) => id === canary?.database);
  if (canary === null || canaryDatabase === undefined) return applyLinkFaultsOnly;
  if (canary.probe === null && canary.probeFollower === null) return applyLinkFaultsOnly;
  // `probe` is for servers that accept writes. If the database forwards writes or has no leader, that is every server.
  const chooseScript = (acceptsWrites: boolean) =>
    acceptsWrites || canaryDatabase.forwardsWrites || canaryDatabase.leaderless ? canary.probe : canary.probeFollower;
  const getAddress = (node: string) => findNodeAddress(lab.nodes.findByName(node), folderLabNetwork.role) ?? '';
  // The nodes from which probes may run. The function at the end updates this list with each view.
  let clientNodes: readonly string[] = [];
  const applyProbeResults = probeClients(lab, {
    getAddress: ({ node }, acceptsWrites) => (chooseScript(acceptsWrites) === null ? null : getAddress(node)),
    canRunOn: (node) => clientNodes.includes(node),
    explainFailure: explain,
    attempt: async ({ clientNode, address, acceptsWrites, timeout }) => {
      const environment = {
        ...buildMemberVariables(lab.nodes.names.map((node) => [node, getAddress(node)])),
        server: address,
      };
      // A server without a script gets no address above, and is not probed. So the fallback, the command `false`, never
      // runs.
      const argv = buildScriptArgv(chooseScript(acceptsWrites) ?? 'false', canary.user, timeout);
      const result = await lab.engine.exec(lab.nodes.findByName(clientNode)?.id ?? '', argv, {
        timeoutMs: timeout,
        environment,
        isPoll: true,
      });
      if (result.timedOut) throw new LabError('source/silent', `No response within ${timeout / 1000} s.`);
      if (result.exitCode === 0) return;
      const causeLine = sanitiseScriptText(findCauseLine(result.stderr) || findCauseLine(result.stdout));
      throw new LabError('source/unreadable', causeLine || `the probe ended with exit code ${result.exitCode}`);
    },
  });
  return (database) => {
    if (database.id !== canaryDatabase.id) return applyLinkFaultsOnly(database);
    // Do not probe from a node that is still joining: it may lack what a client needs, e.g. a password.
    clientNodes = database.replicas.filter(({ kind }) => kind !== 'none' && kind !== 'joining').map(({ node }) => node);
    return applyProbeResults(database);
  };
}
