import { LabError } from '../../shared/errors.ts';
import { quoted } from '../../shared/verdict/remedy.ts';
import type { LabListing } from '../engines/engine.ts';
import type { FoundNode } from '../engines/found.ts';
import { unknownLab, unknownNode } from '../lib/unknown.ts';

/** A node whose streams can be used. @throws LabError 'input/unknown' | 'node/not-running' | 'engine/*' */
export async function runningNodeOf(engine: LabListing, lab: string, name: string): Promise<FoundNode> {
  const { nodes, missing } = await engine.list(lab);
  if (nodes.length === 0 && missing.length > 0) throw new LabError('engine/unreachable', missing.join('\n'));
  if (nodes.length === 0) throw unknownLab(lab);
  const node = nodes.find((candidate) => candidate.node === name);
  if (!node) throw unknownNode(lab, name, nodes);
  if (node.state === 'running') return node;
  const fix = quoted(lab, { do: node.state === 'paused' ? 'resume' : 'start', nodes: [name] });
  throw new LabError('node/not-running', `${name} is ${node.state}.`, { fix });
}
