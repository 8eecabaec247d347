import type { Replica } from '../../../../../shared/model/replica.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { formatList, plural } from '../../../../../shared/text/sentences.ts';
import { getQuorum } from '../../../../../shared/verdict/quorum.ts';
import { advise } from '../../../../../shared/verdict/remedy.ts';
import type { Observations } from '../../../../core/observers/observer.ts';
import { describeMissingVoterRepairs } from '../../../../core/observers/quorum-warnings.ts';
import { clusterDatabase } from '../commands.ts';
import { formatSnapCommand } from '../services.ts';

/** A running node whose MicroOVN daemon was stopped. */
export interface StoppedDaemon {
  readonly node: string;
  /** Whether `snap disable` has stopped it, together with all other services. */
  readonly isSnapDisabled: boolean;
  /** In an older image, the daemon's vote outlives it, and its start does not start the other services. */
  readonly hasOlderImage: boolean;
}

type DatabaseObservations = Pick<Observations, 'databases' | 'warnings'>;

const findClusterDatabase = ({ databases }: DatabaseObservations) =>
  databases.find(({ id }) => id === clusterDatabase.id);

/** Finds a node's replica of MicroOVN's own database. */
export const findClusterReplica = (observations: DatabaseObservations, node: string): Replica | undefined =>
  findClusterDatabase(observations)?.replicas.find((replica) => replica.node === node);

/**
 * Adds one warning with one repair for each stopped daemon. It replaces the warnings about the node's other stopped
 * services, since the daemon starts them. A lost quorum of MicroOVN's own database names the daemons too.
 */
export function addDaemonWarnings<T extends DatabaseObservations>(
  lab: string,
  observations: T,
  stoppedDaemons: readonly StoppedDaemon[],
): T {
  const isRepairedByDaemon = (warning: Warning) =>
    stoppedDaemons.some(({ node, hasOlderImage }) => !hasOlderImage && listServicesToStart(warning, node).length > 0);
  const otherWarnings = observations.warnings
    .filter((warning) => !isRepairedByDaemon(warning))
    .map((warning) =>
      warning.code === 'database/no-quorum' && warning.database === clusterDatabase.id
        ? explainLostQuorum(warning, observations, stoppedDaemons)
        : warning,
    );
  const daemonWarnings = stoppedDaemons.map((daemon) => buildDaemonWarning(lab, observations, daemon));
  return { ...observations, warnings: [...daemonWarnings, ...otherWarnings] };
}

/** Lists the snap's services that a warning advises starting on this node. Empty if it has any other repair. */
function listServicesToStart({ remedies = [] }: Warning, node: string): readonly string[] {
  const serviceLists = remedies.map((remedy) =>
    remedy.do === 'type' && remedy.node === node ? /^snap start (.+)/.exec(remedy.command)?.[1] : undefined,
  );
  return serviceLists.includes(undefined) ? [] : serviceLists.flatMap((services) => services?.split(' ') ?? []);
}

function buildDaemonWarning(
  lab: string,
  observations: DatabaseObservations,
  { node, isSnapDisabled, hasOlderImage }: StoppedDaemon,
): Warning {
  const subject = { code: 'daemon/stopped', node } as const;
  if (isSnapDisabled)
    return {
      ...subject,
      message: `The snap microovn is disabled on ${node}, so none of its services runs there.`,
      ...advise(lab, 'Enable it', { do: 'type', node, command: 'snap enable microovn' }),
    };
  const database = findClusterDatabase(observations);
  const isVoter = database !== undefined && getQuorum(database).members.includes(node);
  const stoppedServices = hasOlderImage
    ? []
    : [...new Set(observations.warnings.flatMap((warning) => listServicesToStart(warning, node)))];
  const voteEffect =
    findClusterReplica(observations, node)?.answers === true
      ? "Its vote still counts in this node's older image, which it would not in MicroOVN."
      : "Its vote in MicroOVN's own database is missing.";
  const sentences = [
    `The MicroOVN daemon is not running on ${node}.`,
    ...(isVoter ? [voteEffect] : []),
    stoppedServices.length > 0
      ? `When it starts, it also starts ${formatList(stoppedServices)}, which ${plural(stoppedServices.length, 'is', 'are')} stopped too.`
      : 'The command `microovn` fails there, but OVN does not need the daemon.',
  ];
  return {
    ...subject,
    message: sentences.join(' '),
    ...advise(lab, 'Start it', { do: 'type', node, command: formatSnapCommand('start', 'daemon') }),
  };
}

/** Says what the lost quorum costs, and advises starting the daemons instead of restarting their nodes. */
function explainLostQuorum(
  warning: Warning,
  observations: DatabaseObservations,
  stoppedDaemons: readonly StoppedDaemon[],
): Warning {
  const database = findClusterDatabase(observations);
  if (database === undefined) return warning;
  const quorum = getQuorum(database);
  const missingVoters = quorum.members.filter((node) => !quorum.voting.includes(node));
  const nodesToStart = missingVoters.filter((voter) =>
    stoppedDaemons.some(({ node, hasOlderImage }) => node === voter && !hasOlderImage),
  );
  if (nodesToStart.length === 0) return warning;
  const otherRepairs = describeMissingVoterRepairs(database, {
    ...quorum,
    members: quorum.members.filter((node) => !nodesToStart.includes(node)),
  });
  const repairs = [...nodesToStart.map((node) => `Start the daemon on ${node}`), otherRepairs];
  return {
    ...warning,
    message: `${database.short} has no quorum. ${quorum.answering} of ${quorum.voters} can vote, ${quorum.needed} ${quorum.needed === 1 ? 'is' : 'are'} needed. The command \`microovn\` fails on all nodes; OVN's databases do not depend on it.`,
    fix: repairs.filter((repair) => repair !== '').join(' · '),
  };
}
