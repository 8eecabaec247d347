import type { Element } from '@xmldom/xmldom';
import type { Quote } from '../../../../../shared/model/quote.ts';
import { xmlAttribute, xmlDescendants } from '../observe/xml.ts';
import type { ClusterQueryRunner } from './cluster-query.ts';

/** Why a node cannot be fenced. */
export interface FencingFailure {
  readonly target: string;
  /** What the fencer reported about a failing device. Omitted if no device lists the target. */
  readonly quote?: Quote;
}

/**
 * The fence agents that report a good status, but need a person or the failed node itself (stonith(8) of cluster-glue).
 */
const unusableAgents = ['meatware', 'suicide', 'ssh', 'external/ssh'];

/** The option that gives a device 8 s to report its status. */
const statusTimeoutOption = '--timeout=8';

/**
 * Checks whether a failed node could be fenced, which a simulation simply assumes. On each remaining node, it runs
 * `stonith_admin` (Pacemaker 2.1) to list the devices that can fence the target, and to query their status. Nothing is
 * fenced. One working device is enough, unless the configuration has fencing levels: groups of devices that must all
 * work.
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
  let quote: Quote | undefined;
  for (const node of remainingNodes) {
    const runStonithAdmin = (...args: readonly string[]) =>
      runQuery({
        label: `${node}: stonith_admin ${args.join(' ')}`,
        node,
        words: ['stonith_admin', ...args, statusTimeoutOption],
      });
    const capableDevices = (await runStonithAdmin('--list', target)).stdout.split('\n').map((line) => line.trim());
    const devicesToQuery = listFenceDevices(cib).filter(
      (device) => capableDevices.includes(device) && !workingDevices.has(device),
    );
    for (const device of devicesToQuery) {
      const { exitCode, stdout, stderr } = await runStonithAdmin('--query', device);
      const lastOutputLine = `${stdout}\n${stderr}`.trim().split('\n').at(-1) ?? '';
      if (exitCode === 0) workingDevices.add(device);
      else if (lastOutputLine !== '') quote ??= { node, text: lastOutputLine };
    }
    const canFence =
      levels.length === 0
        ? workingDevices.size > 0
        : levels.some((level) => level.every((one) => workingDevices.has(one)));
    if (canFence) return null;
  }
  return { target, ...(quote === undefined ? {} : { quote }) };
}

const listFenceDevices = (cib: Element): readonly string[] =>
  xmlDescendants(cib, 'primitive')
    .filter((one) => xmlAttribute(one, 'class') === 'stonith' && !unusableAgents.includes(xmlAttribute(one, 'type')))
    .map((one) => xmlAttribute(one, 'id'));

/**
 * Lists the devices of each fencing level that names the target. If there are levels, the fencer uses no other device.
 */
const listFencingLevels = (cib: Element, target: string): readonly (readonly string[])[] =>
  xmlDescendants(cib, 'fencing-level')
    .filter((level) => xmlAttribute(level, 'target') === target)
    .map((level) => xmlAttribute(level, 'devices').split(','));
