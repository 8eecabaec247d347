import type { ClientFailure } from '../../../shared/model/challenge.ts';
import { formatList, plural } from '../../../shared/text/sentences.ts';
import { formatShellLine } from '../../../shared/text/shell-line.ts';
import type { ExecResult } from '../../engines/node-access.ts';
import { maskSecrets } from '../../lib/secrets/mask-secrets.ts';
import { waitForAllResults } from '../../lib/wait-for-all.ts';
import type { CanaryClient } from '../trials/scripted/canary-client.ts';
import { getLastOutputLines } from '../trials/scripted/last-lines.ts';
import { substituteVariables } from './variables.ts';

const retryDelayMs = 500;

/** The clients that have failed. */
export interface FailedClients {
  /** A sentence without a full stop that names their nodes. */
  readonly summary: string;
  /** The request of the first of them. */
  readonly failure: ClientFailure;
}

/**
 * Runs the client's scripts `write` and `works` on each of these nodes. Returns null if they succeed everywhere. The
 * result only has what a user of the lab could see, and none of Quorate's diagnosis.
 * @param patienceMs for how long a failed script is repeated
 * @param worker the client whose script `works` is run
 * @throws LabError 'cancelled' | 'engine/*'
 */
export async function findClientFailure(
  client: CanaryClient,
  nodes: readonly string[],
  patienceMs: number,
  worker = client,
): Promise<FailedClients | null> {
  const tryOn = async (node: string) =>
    (await repeatScript(client, 'write', node, patienceMs)) ?? repeatScript(worker, 'works', node, patienceMs);
  const failures = (await waitForAllResults(nodes.map(tryOn))).filter((failure) => failure !== null);
  const [failure] = failures;
  if (failure === undefined) return null;
  const failedNodes = formatList(failures.map(({ node }) => node));
  const { length: count } = failures;
  const summary = `The ${plural(count, 'client', 'clients')} on ${failedNodes} ${plural(count, 'fails', 'fail')}`;
  return { summary, failure };
}

/** Runs a script until it succeeds, but at least once. Returns its last failure, or null if it has succeeded. */
async function repeatScript(
  client: CanaryClient,
  name: 'write' | 'works',
  node: string,
  patienceMs: number,
): Promise<ClientFailure | null> {
  const deadlineAt = Date.now() + patienceMs;
  for (;;) {
    const writeNumber = client.nextWriteNumber();
    const result = await client.run(name, node, { n: writeNumber });
    if (result.exitCode === 0) return null;
    if (Date.now() >= deadlineAt) {
      const command = formatClientCommand(client.scripts[name] ?? '', client.scripts.user ?? null, {
        ...listNodeVariables(client, node),
        drill: client.series,
        n: String(writeNumber),
      });
      return { node, command: maskSecrets(command), error: maskSecrets(describeError(result)) };
    }
    await client.lab.waitUntil(retryDelayMs, () => false);
  }
}

function listNodeVariables({ lab }: CanaryClient, node: string): Readonly<Record<string, string>> {
  const members = lab.view.nodes.filter(({ auxiliary }) => auxiliary === undefined);
  const getAddress = (name: string) => members.find((one) => one.name === name)?.addresses[0]?.address ?? '';
  return { node, address: getAddress(node), addresses: members.map(({ name }) => getAddress(name)).join(' ') };
}

/**
 * Formats a client's script so that it can be pasted into Bash on its node. Variables are replaced with their values,
 * and those that the script transforms, as in `${addresses// /,}`, are assigned first.
 */
export function formatClientCommand(
  script: string,
  user: string | null,
  variables: Readonly<Record<string, string>>,
): string {
  // Only recipe tests slow a client down.
  const withoutSlowdown = script.trim().replaceAll(/\$\(\((\d+) \* \$\{slowdown:-1\}\)\)/g, '$1');
  const body = substituteVariables(withoutSlowdown, variables);
  const assignments = Object.entries(variables)
    .filter(([name]) => new RegExp(`\\$\\{${name}\\W`).test(body))
    .map(([name, value]) => `${name}=${formatShellLine([value])}`);
  const text = [...assignments, body].join('\n');
  // `exit` would end the learner's own shell.
  const needsOwnShell = user !== null || /\bexit\b/.test(text);
  if (!needsOwnShell) return text;
  return user === null ? `(\n${text}\n)` : formatShellLine(['runuser', '-u', user, '--', 'bash', '-c', text]);
}

function describeError({ stdout, stderr, exitCode, timedOut }: ExecResult): string {
  const lines = getLastOutputLines(stderr.trim() === '' ? stdout : stderr);
  if (timedOut) return [...lines, 'No response, until the client gave up.'].join('\n');
  return lines.length === 0 ? `Exit code ${exitCode}, and no output.` : lines.join('\n');
}
