import { LabError } from '../../../../shared/errors.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import { findCauseLine } from '../../../../shared/text/cause-line.ts';
import { markLinks } from '../../../../shared/verdict/mark-links.ts';
import { findNodeAddress } from '../../../engines/nodes/addresses.ts';
import { probeClients, type ClientProbe, type ProbedDatabase } from '../../observers/client-probe.ts';
import type { ObservedLab } from '../../observers/observed-lab.ts';
import { sanitiseScriptText } from '../sanitise-script-text.ts';
import type { RecipeFile } from '../format/recipe-file.ts';
import { buildMemberVariables, folderLabNetwork, buildScriptArgv } from '../run-script.ts';

/**
 * Creates a function that adds two things to a database's view: the effect of link faults, and whether clients can
 * reach its servers. The second part only applies to the canary's database, and only if the canary has a `probe` or
 * `probeFollower` script. Such a script runs on another node, and gets the server's address as `$server`.
 * @param explain returns the advice for a failed probe
 */
export function createCanaryProber(
  { canary, databases }: RecipeFile,
  lab: ObservedLab,
  explain: ClientProbe['explain'],
): (database: DatabaseView) => ProbedDatabase {
  const applyLinksOnly = (database: DatabaseView): ProbedDatabase => ({
    database: markLinks(database, lab.links),
    warnings: [],
  });
  const canaryDatabase = databases.find(({ id }) => id === canary?.database);
  if (canary === null || canaryDatabase === undefined) return applyLinksOnly;
  if (canary.probe === null && canary.probeFollower === null) return applyLinksOnly;
  // `writes` is true for a server that should accept writes. In some kinds of database, every server does.
  const chooseScript = (writes: boolean) =>
    writes || canaryDatabase.forwardsWrites || canaryDatabase.leaderless ? canary.probe : canary.probeFollower;
  const getAddress = (node: string) => findNodeAddress(lab.nodes.findByName(node), folderLabNetwork.role) ?? '';
  // The nodes from which probes may run. The returned function updates this list with each view.
  let clientNodes: readonly string[] = [];
  const applyProbeResults = probeClients(lab, {
    getAddress: ({ node }, writes) => (chooseScript(writes) === null ? null : getAddress(node)),
    canRunOn: (node) => clientNodes.includes(node),
    explain,
    attempt: async ({ from, address, acceptsWrites, timeout }) => {
      const environment = {
        ...buildMemberVariables(lab.nodes.names.map((node) => [node, getAddress(node)])),
        server: address,
      };
      // The fallback `false` never runs, because a server without a script gets no address above.
      const argv = buildScriptArgv(chooseScript(acceptsWrites) ?? 'false', canary.user, timeout);
      const result = await lab.engine.exec(lab.nodes.findByName(from)?.id ?? '', argv, {
        timeout,
        environment,
        isPoll: true,
      });
      if (result.timedOut) throw new LabError('source/silent', `No response within ${timeout / 1000} s.`);
      if (result.exitCode === 0) return;
      const why = sanitiseScriptText(findCauseLine(result.stderr) || findCauseLine(result.stdout));
      throw new LabError('source/unreadable', why || `the probe ended with exit code ${result.exitCode}`);
    },
  });
  return (database) => {
    if (database.id !== canaryDatabase.id) return applyLinksOnly(database);
    // Do not probe from a node that is still joining: it may lack what a client needs, e.g. a password.
    clientNodes = database.replicas.filter(({ kind }) => kind !== 'none' && kind !== 'joining').map(({ node }) => node);
    return applyProbeResults(database);
  };
}
