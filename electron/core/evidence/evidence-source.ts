import type { NodeEvidence } from '../../../shared/model/evidence.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import type { Recipe } from '../recipes/recipe.ts';
import type { Pace } from '../../lib/pace.ts';

/** What the sources of evidence need from the watch of their lab. */
export interface EvidenceContext {
  readonly lab: string;
  readonly engine: NodeAccess;
  readonly recipe: Recipe;
  readonly now: () => Millis;
  readonly pace?: Pace;
  /** Reads when any Quorate process has last changed the lab. Zero if that is not known. */
  readonly readLastChangeTime: () => Promise<Millis>;
  /** To be called when a source has something new, so that a new view is built. */
  readonly onChange: () => void;
}

/** A network interface of a node that was set down. */
export interface DownInterface {
  /** E.g. `eth0`. */
  readonly name: string;
  /** Those of the node's addresses in the lab that it has. Empty for the port of a bridge. */
  readonly addresses: readonly string[];
}

/** What one source knows about a node. */
export interface EvidencePart extends Partial<Omit<NodeEvidence, 'node'>> {
  readonly downInterfaces?: readonly DownInterface[];
}

/** Reads one part of the evidence of a node, which may be stopped. An error that it throws is shown as a gap. */
export type ReadEvidence = (node: FoundNode, signal: AbortSignal) => Promise<EvidencePart>;
