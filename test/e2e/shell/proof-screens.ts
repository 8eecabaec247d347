import type { Page } from '@playwright/test';
import { labView } from '../lab/views.ts';
import { proofRun, proofScene, refuted, trial } from './proofs.ts';
import { button, type Screen } from './screen.ts';
import { LabPage } from '../lab-page.ts';

const hash = '#/lab/a';
const ended = proofScene(proofRun('done', refuted));
const error = {
  code: 'engine/refused',
  message: 'The engine could not start node-2: no space left on device.',
} as const;

const ask = async (page: Page) => void (await new LabPage(page).test('Proof'));

async function prove(page: Page): Promise<void> {
  await ask(page);
  await button('Run the proof')(page);
}

/** Everything about proofs. */
export const proofScreens: readonly Screen[] = [
  { name: 'proof-question', scene: ended, hash, act: ask, says: 'ovn-northd is stopped on node-3' },
  {
    name: 'proof-beside-repairs',
    scene: { ...ended, view: labView({ name: 'a', nodes: 3, fate: { 3: 'killed' } }) },
    hash,
    says: 'Cannot lose another node',
  },
  {
    name: 'proof-running',
    scene: proofScene(proofRun('running', { current: 'node-3', trials: [trial('node-2')] })),
    hash,
    says: 'being tried',
  },
  { name: 'proof-refuted', scene: ended, hash, act: prove, says: 'the lab cannot lose node-1' },
  {
    name: 'proof-not-back',
    scene: proofScene(proofRun('kept', { trials: [trial('node-2')] }, { error })),
    hash,
    act: prove,
    says: 'Repair the lab',
  },
];
