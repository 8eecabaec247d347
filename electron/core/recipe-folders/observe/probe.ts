import { LabError } from '../../../../shared/errors.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import { causeLine } from '../../../../shared/text/cause-line.ts';
import { markLinks } from '../../../../shared/verdict/mark-links.ts';
import { addressOn } from '../../../engines/nodes/addresses.ts';
import { probeClients, type ClientProbe, type Probed } from '../../observers/client-probe.ts';
import type { ObservedLab } from '../../observers/observed-lab.ts';
import { foreignText } from '../foreign-text.ts';
import type { RecipeFile } from '../format/recipe-file.ts';
import { memberValues, network, scriptWords } from '../run-script.ts';

/**
 * Creates a function that adds two things to a database's view: the effect of link faults, and whether clients can
 * reach its servers, as tested by the canary's `probe` and `probeFollower` scripts.
 */
export function probeWith(
  { canary, databases }: RecipeFile,
  lab: ObservedLab,
  explain: ClientProbe['explain'],
): (database: DatabaseView) => Probed {
  const unprobed = (database: DatabaseView): Probed => ({ database: markLinks(database, lab.links), warnings: [] });
  const probed = databases.find(({ id }) => id === canary?.database);
  if (canary === null || probed === undefined || (canary.probe ?? canary.probeFollower) === null) return unprobed;
  const chooseScript = (writes: boolean) =>
    writes || probed.forwardsWrites || probed.leaderless ? canary.probe : canary.probeFollower;
  const getAddress = (node: string) => addressOn(lab.nodes.named(node), network.role) ?? '';
  let clients: readonly string[] = [];
  const applyProbeResults = probeClients(lab, {
    addressOf: ({ node }, writes) => (chooseScript(writes) === null ? null : getAddress(node)),
    canRunOn: (node) => clients.includes(node),
    explain,
    attempt: async ({ from, address, writes, timeout }) => {
      const environment = { ...memberValues(lab.nodes.names.map((node) => [node, getAddress(node)])), server: address };
      const argv = scriptWords(chooseScript(writes) ?? 'false', canary.user, timeout);
      const result = await lab.engine.exec(lab.nodes.named(from)?.id ?? '', argv, {
        timeout,
        environment,
        isPoll: true,
      });
      if (result.timedOut) throw new LabError('source/silent', `No response within ${timeout / 1000} s.`);
      if (result.exitCode === 0) return;
      const why = foreignText(causeLine(result.stderr) || causeLine(result.stdout));
      throw new LabError('source/unreadable', why || `the probe ended with exit code ${result.exitCode}`);
    },
  });
  return (database) => {
    if (database.id !== probed.id) return unprobed(database);
    // Do not probe from a node that is still joining: it may lack what a client needs, e.g. a password.
    clients = database.replicas.filter(({ kind }) => kind !== 'none' && kind !== 'joining').map(({ node }) => node);
    return applyProbeResults(database);
  };
}
