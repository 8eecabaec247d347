import { LabError } from '../../../shared/errors.ts';
import type { LabListing } from '../../engines/engine.ts';
import type { FoundNode } from '../../engines/found.ts';
import { needEngine, type Cli } from '../cli.ts';
import { unknownLab, unknownNode } from '../../lib/unknown.ts';

/**
 * Finds a running node, for commands that connect to its streams.
 * @throws LabError 'input/unknown' | 'node/not-running' | 'engine/*'
 */
export async function runningNode(cli: Cli, lab: string, name: string): Promise<FoundNode> {
  await needEngine(cli);
  return runningNodeOf(cli.engine, lab, name);
}

/** The same, if an engine has responded. */
export async function runningNodeOf(engine: LabListing, lab: string, name: string): Promise<FoundNode> {
  const { nodes, missing } = await engine.list(lab);
  if (nodes.length === 0 && missing.length > 0) throw new LabError('engine/unreachable', missing.join('\n'));
  if (nodes.length === 0) throw unknownLab(lab);
  const node = nodes.find((candidate) => candidate.node === name);
  if (!node) throw unknownNode(lab, name, nodes);
  if (node.state === 'running') return node;
  const fix = `\`quorate ${node.state === 'paused' ? 'resume' : 'start'} ${lab} ${name}\``;
  throw new LabError('node/not-running', `${name} is ${node.state}.`, { fix });
}
