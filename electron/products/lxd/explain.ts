import type { FailureExplanation, NodeCommand } from '../../core/steps/step.ts';
import { formatServiceCommand, hasOlderImage } from '../../core/recipes/service-commands.ts';
import type { LxdLabDialect } from './daemon-commands.ts';

/** A pattern in a command's output, and the function that explains it. */
type KnownError = readonly [RegExp, (node: string, dialect: LxdLabDialect) => FailureExplanation];

/** The message that Quorate's own check prints when it refuses to reset a node that has instances or volumes. */
export const resetWouldEraseMessage = 'A reset would erase these.';

/**
 * Explanations for errors of LXD that are hard to understand. The error itself is shown as it was printed. The patterns
 * match LXD 5.0.2 and Incus 6.0.4, as recorded in `test/fixtures/lxd/`.
 */
const knownErrors: readonly KnownError[] = [
  [
    new RegExp(resetWouldEraseMessage),
    (node) => ({
      message: `${node} is not a member, but has instances or volumes. To join, it would have to be erased.`,
      fix: `Copy what you need from ${node}, then replace it.`,
    }),
  ],
  [
    /This server is already clustered/,
    (node) => ({
      message: `${node} regards itself as a member already.`,
      fix: 'Retry. Existing members are not changed.',
      needsReset: true,
    }),
  ],
  [
    /certificate is valid for 127\.0\.0\.1/,
    (_node, { dataFolder: stateFolder }) => ({
      message:
        'This is not the certificate of the cluster, but of a single server, or of a node that was reset while it was still a member.',
      fix: `The certificate of the cluster is ${stateFolder}/cluster.crt on a member. If a node was reset but is still listed, remove it by force first.`,
    }),
  ],
  [
    /Failed to add server cert to cluster: not authorized/,
    (node) => ({
      message: `${node} used a wrong trust password.`,
      fix: 'Set `core.trust_password` on a member, then retry.',
    }),
  ],
  [
    /Unable to connect to any of the cluster members specified in join token/,
    (node) => ({
      message: `${node} cannot reach any member.`,
      fix: 'Check whether a member was disconnected. Home and `quorate doctor` show whether the firewall of this machine blocks traffic between nodes.',
    }),
  ],
  [
    /No matching cluster join operation found/,
    (node) => ({
      message: `The token for ${node} was already used, was replaced, or has expired.`,
      fix: 'Retry. This creates a new token.',
    }),
  ],
  [
    /The cluster already has a member with (name|address)/,
    (node, { client: clientProgram }) => ({
      message: `The name or address that ${node} asked for is taken by a member.`,
      fix: `If that member is ${node} from before a reset: \`${clientProgram} cluster remove ${node} --force --yes\` on a member, then retry.`,
      needsReset: true,
    }),
  ],
  [
    /Existing server certificate with different name/,
    (node, { client: clientProgram }) => ({
      message: `The cluster trusts the certificate of ${node} under the name of an earlier attempt.`,
      fix: `Remove that certificate with \`${clientProgram} config trust remove\` on a member, then retry.`,
      needsReset: true,
    }),
  ],
  [
    /There are no online cluster members/,
    (_node, { title: productName }) => ({
      message: `${productName} calls every member offline. After a start, this lasts until the first heartbeats.`,
      fix: 'Retry in a few seconds.',
    }),
  ],
  [
    /Cluster member not found/,
    (_node, { adminArgv }) => ({
      message: 'There is no member with this name. A join that never finished leaves a row that no list shows.',
      fix: `\`${adminArgv.join(' ')} sql global "SELECT name, state FROM nodes"\` shows it with state 1 (pending).`,
    }),
  ],
  [
    /no available dqlite leader server found|failed to create dqlite connection/,
    () => ({
      message: 'The database has no leader: too few voters respond, or an election is in progress.',
      fix: 'Start the missing voters. If they are lost, recover the quorum.',
    }),
  ],
  [
    /receive: header: EOF/,
    (node, { title: productName }) => ({
      message: `${productName} on ${node} was still connected to the previous leader. Nothing was changed.`,
      fix: 'Retry. It then connects to the new leader.',
    }),
  ],
  [
    /server has lost leadership/,
    (node) => ({
      message: `${node} leads the database, and no other member can take over.`,
      fix: 'Remove another member, or add one first.',
    }),
  ],
  [
    /(?:[Nn]ode|[Mm]ember) still has the following/,
    () => ({
      message: 'The member still has instances, images or volumes that exist nowhere else.',
      fix: 'Move or delete them. If you remove the member by force, they are lost.',
    }),
  ],
  [
    /Unable to connect to: .*no route to host/,
    () => ({ message: 'The member does not respond.', fix: 'Start it, or remove it by force.' }),
  ],
  [
    /dial unix .*(no such file|connection refused)/,
    (node, { title: productName, service, logFile, labNodes }) => {
      const startLine = formatServiceCommand(labNodes, node, 'start', { unit: service, runitName: service });
      const logLine = hasOlderImage(labNodes, node) ? `tail ${logFile}` : `journalctl -u ${service}`;
      return {
        message: `The ${productName} daemon on ${node} is not running.`,
        fix: `Run \`${startLine}\` on ${node}. \`${logLine}\` shows why it stopped.`,
        needsDaemon: true,
      };
    },
  ],
  [
    /context deadline exceeded/,
    (node, { title: productName }) => ({
      message: `${productName} on ${node} got no response from another member in time.`,
    }),
  ],
];

/**
 * Returns the `explain` function for the steps of a plan, which turns the output of a failed command into a message and
 * a fix, or null for an unknown error.
 * @param preseedPurpose what the plan's preseed does, for the message about a preseed that hangs
 */
export function createLxdErrorExplainer(dialect: LxdLabDialect, preseedPurpose: 'bootstrap' | 'join' = 'join') {
  return (output: string, command: NodeCommand, timedOut: boolean): FailureExplanation | null => {
    if (timedOut && command.words.includes('--preseed'))
      return explainHangingPreseed(dialect, command.node, preseedPurpose);
    const [, explain] = knownErrors.find(([pattern]) => pattern.test(output)) ?? [];
    return explain?.(command.node, dialect) ?? null;
  };
}

function explainHangingPreseed(
  { title: productName }: LxdLabDialect,
  node: string,
  preseedPurpose: 'bootstrap' | 'join',
): FailureExplanation {
  const message = `The ${preseedPurpose} of ${node} hangs. ${productName} itself has no timeout for it.`;
  if (preseedPurpose === 'bootstrap') return { message, fix: `Retry. This resets ${node} and bootstraps it again.` };
  return {
    message,
    fix: `Retry. This resets ${node}, deletes the row that its join left in the table \`nodes\` (state 1, which no list shows), and joins it again.`,
  };
}
