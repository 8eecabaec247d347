import { LabError } from '../../../../shared/errors.ts';
import { waitForAll } from '../../../lib/wait-for-all.ts';
import type { ScriptCall } from './backend.ts';
import type { TestedLab } from './tested-lab.ts';
import type { ExecResult } from '../../../engines/node-access.ts';

/** The timeout for a script that injects or ends a fault. */
const faultScriptTimeoutMs = 60_000;

/**
 * Runs a script in a node of a recipe test, and returns its stdout.
 * @param title names the script in the error
 * @throws LabError 'command/failed' | 'command/timeout'
 */
export async function runScriptOrThrow(
  lab: TestedLab,
  node: string,
  title: string,
  script: ScriptCall,
): Promise<string> {
  return requireSuccess(await lab.runScript(node, script, faultScriptTimeoutMs), node, title);
}

/** Returns the stdout of a script that succeeded. @throws LabError as {@link runScriptOrThrow} */
export function requireSuccess(
  { exitCode, stdout, stderr, timedOut }: ExecResult,
  node: string,
  title: string,
): string {
  if (exitCode === 0) return stdout;
  const detail = `${stdout}${stderr}`;
  if (timedOut) throw new LabError('command/timeout', `${title} did not end on ${node}.`, { detail });
  throw new LabError('command/failed', `${title} ended with exit code ${exitCode} on ${node}.`, { detail });
}

/** Prints the name of each service that it stops. */
const stopActiveScript = `for service in $services; do
  if systemctl is-active "$service" >/dev/null; then systemctl stop "$service" >&2; echo "$service"; fi
done`;

const startScript = 'for service in $services; do systemctl start "$service"; done';

/**
 * Stops those of the services that are running on the nodes. They stop in reverse order, since later ones may depend on
 * earlier ones. The lab's `repair` starts them again in the original order.
 */
export function stopServices(lab: TestedLab, nodes: readonly string[], services: readonly string[]): Promise<void> {
  const buildScriptCall = (text: string, names: readonly string[]): ScriptCall => ({
    text,
    user: null,
    variableScope: 'node',
    extraVariables: { services: names.join(' ') },
  });
  const stoppedServicesByNode = new Map<string, readonly string[]>();
  const stopOn = async (node: string) => {
    const output = await runScriptOrThrow(
      lab,
      node,
      'systemctl stop',
      buildScriptCall(stopActiveScript, services.toReversed()),
    );
    stoppedServicesByNode.set(node, output.trim().split('\n'));
  };
  const startOn = async (node: string) => {
    const startOrder = (stoppedServicesByNode.get(node) ?? []).toReversed();
    await runScriptOrThrow(lab, node, 'systemctl start', buildScriptCall(startScript, startOrder));
  };
  return lab.applyChange(
    () => waitForAll(nodes.map(stopOn)),
    () => waitForAll(nodes.map(startOn)),
  );
}
