import type { Warning } from '../../../shared/model/lab.ts';
import type { OpenProof } from '../../../shared/model/proof.ts';
import { openProofWords } from '../../../shared/text/proof-words.ts';
import type { Engines } from '../../engines/engine.ts';
import { openWords, type OpenExperiments } from '../../trials/experiment/open-experiments.ts';
import { openProofOf } from '../snapshots/of-proofs.ts';

const remedies = [{ do: 'finish' }] as const;

/** The warning about a proof or an experiment that has not ended. Only for a lab without a run in this process. */
export async function openRunOf(engines: Engines, experiments: OpenExperiments, lab: string): Promise<Warning | null> {
  const engine = await engines.of(lab);
  const proof = await openProofOf(engine, lab);
  if (proof !== null) return proofWarning(lab, proof);
  const open = (await experiments.has(lab)) ? await experiments.of(lab, await engine.list(lab)) : null;
  if (open === null) return null;
  const words = openWords(lab, open.runs);
  return open.runs ? { code: 'experiment/running', ...words } : { code: 'experiment/interrupted', ...words, remedies };
}

/** The warning about a proof that has not ended. */
export function proofWarning(lab: string, proof: OpenProof): Warning {
  const words = openProofWords(lab, proof);
  return proof.state === 'running'
    ? { code: 'proof/running', ...words }
    : { code: 'proof/interrupted', ...words, remedies };
}
