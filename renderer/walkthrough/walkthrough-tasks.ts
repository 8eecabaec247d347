import type { LabView } from '../../shared/model/lab.ts';
import { whyUnfit, type WalkthroughCard } from '../../shared/walkthrough/walkthrough.ts';
import type { Action } from '../lib/actions.svelte.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import type { SubMenu } from '../parts/kinds.ts';
import { words } from '../lib/words.ts';
import { chooseWalkthrough } from './open-file.ts';

const text = words.walkthrough;

/** Starts walkthroughs from Home, the palette and a lab's menu. */
export class WalkthroughTasks {
  constructor(private readonly shell: Shell) {}

  /**
   * Starts or continues a walkthrough, and shows its lab. First asks if it is not part of Quorate.
   * @param lab a lab to use; otherwise its own, which is deployed if it does not exist
   */
  async start(card: WalkthroughCard, lab?: string): Promise<void> {
    if (card.shipped) return this.startConfirmed(card.name, lab);
    this.shell.walkthroughDialogs.open({ of: 'file', name: card.name, ...(lab === undefined ? {} : { lab }) });
  }

  /** The same for a walkthrough whose commands the user has seen. */
  async startConfirmed(name: string, lab?: string, hostRights = false): Promise<void> {
    const asked = {
      name,
      confirmed: true,
      ...(hostRights ? { hostRights } : {}),
      ...(lab === undefined ? {} : { lab }),
    };
    const started = await this.shell.callApproved('walkthrough.start', asked);
    if (started.runId !== null) this.shell.follow(started.lab, started.runId, 'deploy');
    this.shell.router.go({ page: 'lab', lab: started.lab });
  }

  /** The entries of the palette. */
  actions(cards: readonly WalkthroughCard[]): readonly Action[] {
    return [
      ...cards.map((card) => ({
        id: `walkthrough:${card.name}`,
        group: text.group,
        title: isBegun(card) ? text.resumeName(card.title) : text.startName(card.title),
        ...(this.shell.canDeploy ? {} : { unavailable: words.engine.none }),
        run: () => void this.shell.attempt(this.start(card)),
      })),
      {
        id: 'walkthrough-file',
        group: text.group,
        title: text.openFileName,
        run: () => void this.shell.attempt(chooseWalkthrough(this.shell)),
      },
    ];
  }

  /** The entries of the palette in an open lab: the walkthroughs that can be done in it. */
  labActions(lab: LabView): readonly Action[] {
    return this.#fitting(lab).map((card) => ({
      id: `walkthrough-in-lab:${card.name}`,
      group: text.group,
      title: text.startIn(lab.name, card.title),
      run: () => void this.shell.attempt(this.start(card, lab.name)),
    }));
  }

  /** A menu of the walkthroughs that can be done in a lab. Empty if there are none. */
  menu(lab: LabView): readonly SubMenu[] {
    const cards = this.#fitting(lab);
    const items = cards.map((card) => ({
      id: card.name,
      title: card.title,
      run: () => void this.shell.attempt(this.start(card, lab.name)),
    }));
    return cards.length === 0 ? [] : [{ id: 'walkthroughs', title: text.forLab, items }];
  }

  #fitting({ request }: LabView): readonly WalkthroughCard[] {
    return this.shell.stores.walkthroughs.filter(({ needs }) => whyUnfit(needs, request) === null);
  }
}

export const isFinished = ({ progress, steps }: WalkthroughCard): boolean => progress?.done === steps.length;

/** Whether its lab still exists and some of it is left to do. */
export function isBegun({ progress, steps }: WalkthroughCard): boolean {
  return progress !== null && progress.lab !== null && progress.done < steps.length;
}
