import { proofLimit, type ProofPreview } from '../../../shared/model/proof.ts';
import { proofNotice } from '../../../shared/text/proof-words.ts';
import type { Action } from '../../lib/actions.svelte.ts';
import type { Question } from '../../lib/questions.svelte.ts';
import type { Shell } from '../../lib/shell.svelte.ts';
import { words } from '../../lib/words.ts';
import type { LabState } from '../lab-state.svelte.ts';
import { labWords } from '../words.ts';

const text = labWords.proof;

/** Starts the proof of a lab's headline. */
export class ProofTasks {
  #isAsking = $state(false);

  constructor(
    private readonly shell: Shell,
    private readonly lab: LabState,
  ) {}

  /** Whether the recipe has a test client. */
  get isOffered(): boolean {
    return this.lab.recipe?.drills !== undefined;
  }

  /** Whether nothing else changes the lab. */
  get isPossible(): boolean {
    return this.isOffered && this.lab.live?.runId === null;
  }

  /** True while the backend looks at the lab for the question. */
  get isAsking(): boolean {
    return this.#isAsking;
  }

  /** Asks first, then shows the proof beside the lab. */
  async start(): Promise<void> {
    const { shell } = this;
    const lab = this.lab.name;
    if (this.#isAsking) return;
    this.#isAsking = true;
    const preview = await shell.attempt(shell.client.call('proof.preview', { lab, nodes: [] }));
    this.#isAsking = false;
    const { route } = shell.router;
    if (preview === undefined || route.page !== 'lab' || route.lab !== lab) return;
    if (!(await shell.questions.ask(questionOf(preview)))) return;
    const started = await shell.attempt(shell.client.call('lab.prove', { lab, nodes: [], limit: proofLimit.usual }));
    if (started !== undefined) shell.follow(lab, started.runId, 'prove');
  }

  /** For the palette. */
  actions(): readonly Action[] {
    return this.isPossible
      ? [{ id: 'prove', title: text.palette, group: this.lab.name, run: () => void this.start() }]
      : [];
  }
}

function questionOf(preview: ProofPreview): Question {
  const { lab, headline, skipped } = preview;
  const [lead = '', ...rest] = proofNotice(preview);
  const left = skipped.map(({ node, why }) => `${node}: ${why}`).join('\n');
  return {
    title: text.ask(headline),
    lead,
    ...(left === '' ? {} : { facts: [[text.skipped, left]] }),
    note: rest.join(' '),
    keep: words.common.cancel,
    go: text.go(lab),
    danger: true,
  };
}
