import { LabError } from '../../../shared/errors.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import { markLinks } from '../../../shared/verdict/mark-links.ts';
import { addressOn } from '../../nodes/addresses.ts';
import { probeClients, type Probed } from '../../observe/client-probe.ts';
import type { ObservedLab } from '../../observe/observed-lab.ts';
import { unknownCause } from '../../recipes/causes.ts';
import type { RecipeFile } from '../format/recipe-file.ts';
import { lastLine, memberValues, network, scriptWords } from '../run-script.ts';
import { foreignText } from '../foreign-text.ts';

/** Adds to a database what its links mean, and what the canary's `probe` says about the way of clients. */
export function probeWith({ canary, databases }: RecipeFile, lab: ObservedLab): (database: DatabaseView) => Probed {
  const unprobed = (database: DatabaseView): Probed => ({ database: markLinks(database, lab.links), warnings: [] });
  const script = canary?.probe ?? null;
  const probed = databases.find(({ id }) => id === canary?.database);
  if (canary === null || script === null || probed === undefined) return unprobed;
  const addressOf = (node: string) => addressOn(lab.nodes.named(node), network.role) ?? '';
  let clients: readonly string[] = [];
  const judge = probeClients(lab, {
    addressOf: ({ node }, writes) => (writes || probed.forwardsWrites || probed.leaderless ? addressOf(node) : null),
    canRunOn: (node) => clients.includes(node),
    explain: ({ quote }) => ({ ...unknownCause(), quote }),
    attempt: async ({ from, address, timeout }) => {
      const environment = { ...memberValues(lab.nodes.names.map((node) => [node, addressOf(node)])), server: address };
      const words = scriptWords(script, canary.user, timeout);
      const result = await lab.engine.exec(lab.nodes.named(from)?.id ?? '', words, { timeout, environment });
      if (result.timedOut) throw new LabError('source/silent', `No response within ${timeout / 1000} s.`);
      if (result.exitCode === 0) return;
      const why = foreignText(lastLine(result.stderr) || lastLine(result.stdout));
      throw new LabError('source/unreadable', why || `the probe ended with exit code ${result.exitCode}`);
    },
  });
  return (database) => {
    if (database.id !== probed.id) return unprobed(database);
    // A node that is still joining may lack what a client needs, e.g. a password.
    clients = database.replicas.filter(({ kind }) => kind !== 'none' && kind !== 'joining').map(({ node }) => node);
    return judge(database);
  };
}
