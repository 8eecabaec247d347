import { randomBytes } from 'node:crypto';
import { proofTitle, type ProofAsked } from '../../../shared/model/proof.ts';
import type { RunsDeps } from '../../runs/deps.ts';
import type { RunPlan } from '../../runs/run-plan.ts';
import { previewProof } from './preview.ts';
import { Proof } from './proof.ts';

/** Tests the headline of a lab with real kills and writes. @throws LabError 'input/*' | 'engine/refused' before anything is changed */
export async function planProof(deps: RunsDeps, lab: string, asked: ProofAsked): Promise<RunPlan> {
  const preview = await previewProof(deps, lab, asked);
  const proof = new Proof(deps, { lab, name: `proof-${randomBytes(3).toString('hex')}` }, preview, asked);
  return {
    kind: 'prove',
    lab,
    title: proofTitle(lab),
    steps: [],
    replan: () => Promise.resolve(null),
    conducted: proof,
    proof: () => proof.view,
    // Terminals stay open, because the nodes come back.
    closeTerminals: () => 0,
  };
}
