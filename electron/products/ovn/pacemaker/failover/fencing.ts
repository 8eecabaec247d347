import type { Element } from '@xmldom/xmldom';
import type { Quote } from '../../../../../shared/model/quote.ts';
import { xmlAttribute, xmlDescendants } from '../observe/xml.ts';
import type { ClusterQueryRunner } from './cluster-query.ts';

/** Why a node cannot be fenced. */
export interface FencingFailure {
  readonly target: string;
  /** The error that Pacemaker reported for a fence device. Omitted if no device lists the target. */
  readonly quote?: Quote;
}

/**
 * Fence agents that report a good status, but only work with the help of a person or of the failed node itself. See
 * stonith(8) of cluster-glue.
 */
const unusableAgents = ['meatware', 'suicide', 'ssh', 'external/ssh'];

/** The option that gives a device 8 s to report its status. */
const statusTimeoutOption = '--timeout=8';

/**
 * Checks whether a failed node could be fenced, without fencing it. Pacemaker's failover simulation just assumes that
 * it can.
 * On each remaining node, `stonith_admin` (Pacemaker 2.1) lists the devices that can fence the target, and queries
 * their status. One working device is enough, unless the configuration has fencing levels. Then all devices of one
 * level must work.
 * @returns null if the target can be fenced, otherwise why it cannot
 */
export async function findFencingFailure(
  runQuery: ClusterQueryRunner,
  cib: Element,
  target: string,
  remainingNodes: readonly string[],
): Promise<FencingFailure | null> {
  const levels = listFencingLevels(cib, target);
  const workingDevices = new Set<string>();
  let firstDeviceError: Quote | undefined;
  for (const node of remainingNodes) {
    const runStonithAdmin = (...args: readonly string[]) =>
      runQuery({
        cacheKey: `${node}: stonith_admin ${args.join(' ')}`,
        node,
        argv: ['stonith_admin', ...args, statusTimeoutOption],
      });
    const capableDevices = (await runStonithAdmin('--list', target)).stdout.split('\n').map((line) => line.trim());
    const devicesToQuery = listUsableFenceDevices(cib).filter(
      (device) => capableDevices.includes(device) && !workingDevices.has(device),
    );
    for (const device of devicesToQuery) {
      const { exitCode, stdout, stderr } = await runStonithAdmin('--query', device);
      const lastOutputLine = `${stdout}\n${stderr}`.trim().split('\n').at(-1) ?? '';
      if (exitCode === 0) workingDevices.add(device);
      else if (lastOutputLine !== '') firstDeviceError ??= { node, text: lastOutputLine };
    }
    const canFence =
      levels.length === 0
        ? workingDevices.size > 0
        : levels.some((level) => level.every((device) => workingDevices.has(device)));
    if (canFence) return null;
  }
  return { target, ...(firstDeviceError === undefined ? {} : { quote: firstDeviceError }) };
}

const listUsableFenceDevices = (cib: Element): readonly string[] =>
  xmlDescendants(cib, 'primitive')
    .filter(
      (primitive) =>
        xmlAttribute(primitive, 'class') === 'stonith' && !unusableAgents.includes(xmlAttribute(primitive, 'type')),
    )
    .map((primitive) => xmlAttribute(primitive, 'id'));

/**
 * Lists the devices of each fencing level that names the target. If there are levels, Pacemaker uses no other device.
 */
const listFencingLevels = (cib: Element, target: string): readonly (readonly string[])[] =>
  xmlDescendants(cib, 'fencing-level')
    .filter((level) => xmlAttribute(level, 'target') === target)
    .map((level) => xmlAttribute(level, 'devices').split(','));
