import type { FoundNode } from '../../engines/found.ts';
import { runningNodeOf } from '../../nodes/running-node.ts';
import { needEngine, type Cli } from '../cli.ts';

/**
 * Finds a running node, for commands that connect to its streams.
 * @throws LabError 'input/unknown' | 'node/not-running' | 'engine/*'
 */
export async function runningNode(cli: Cli, lab: string, name: string): Promise<FoundNode> {
  await needEngine(cli);
  return runningNodeOf(cli.engine, lab, name);
}
