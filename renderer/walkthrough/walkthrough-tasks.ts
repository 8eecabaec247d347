import type { LabView } from '../../shared/model/lab.ts';
import { explainUnsuitableLab, type WalkthroughCard } from '../../shared/walkthrough/walkthrough.ts';
import type { PaletteAction } from '../lib/actions.svelte.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import type { SubMenu } from '../parts/kinds.ts';
import { words } from '../lib/words.ts';
import { chooseWalkthrough } from './open-file.ts';

const text = words.walkthrough;

/** Starts walkthroughs from Home, the command palette and a lab's menu. */
export class WalkthroughTasks {
  constructor(private readonly shell: Shell) {}

  /**
   * Starts or continues a walkthrough, and shows its lab. A walkthrough that does not ship with Quorate opens the
   * review dialog first.
   * @param lab an existing lab to use. By default, the walkthrough's own lab is used, and deployed if it does not exist
   */
  async start(card: WalkthroughCard, lab?: string): Promise<void> {
    if (card.shipped) return this.startConfirmed(card.name, lab);
    this.shell.walkthroughDialogs.open({ kind: 'file', name: card.name, ...(lab === undefined ? {} : { lab }) });
  }

  /**
   * Starts a walkthrough without the review dialog, because it ships with Quorate or the user has seen its commands.
   * @param hostRights whether the user has allowed its labs to have privileges over the host machine
   */
  async startConfirmed(name: string, lab?: string, hostRights = false): Promise<void> {
    const input = {
      name,
      confirmed: true,
      ...(hostRights ? { hostRights } : {}),
      ...(lab === undefined ? {} : { lab }),
    };
    const started = await this.shell.callApproved('walkthrough.start', input);
    if (started.runId !== null) this.shell.followRun(started.lab, started.runId, 'deploy');
    this.shell.router.go({ page: 'lab', lab: started.lab });
  }

  /** Returns the command palette's entries that start a walkthrough or open a walkthrough file. */
  actions(cards: readonly WalkthroughCard[]): readonly PaletteAction[] {
    return [
      ...cards.map((card) => ({
        id: `walkthrough:${card.name}`,
        group: text.group,
        title: isWalkthroughInProgress(card) ? text.resumeName(card.title) : text.startName(card.title),
        ...(this.shell.canDeploy ? {} : { unavailableReason: words.engine.none }),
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

  /** Returns the command palette's entries for the walkthroughs that can be done in an open lab. */
  labActions(lab: LabView): readonly PaletteAction[] {
    return this.#listSuitable(lab).map((card) => ({
      id: `walkthrough-in-lab:${card.name}`,
      group: text.group,
      title: text.startIn(lab.name, card.title),
      run: () => void this.shell.attempt(this.start(card, lab.name)),
    }));
  }

  /** Returns the submenu of the walkthroughs that can be done in a lab, or nothing if there are none. */
  menu(lab: LabView): readonly SubMenu[] {
    const cards = this.#listSuitable(lab);
    const items = cards.map((card) => ({
      id: card.name,
      title: card.title,
      run: () => void this.shell.attempt(this.start(card, lab.name)),
    }));
    return cards.length === 0 ? [] : [{ id: 'walkthroughs', title: text.forLab, items }];
  }

  #listSuitable({ request }: LabView): readonly WalkthroughCard[] {
    return this.shell.stores.walkthroughs.filter(({ needs }) => explainUnsuitableLab(needs, request) === null);
  }
}

/** Whether the user has done all steps of a walkthrough. */
export const isWalkthroughFinished = ({ progress, steps }: WalkthroughCard): boolean => progress?.done === steps.length;

/** Whether a walkthrough can be continued: its lab still exists, and some steps are not done. */
export function isWalkthroughInProgress({ progress, steps }: WalkthroughCard): boolean {
  return progress !== null && progress.lab !== null && progress.done < steps.length;
}
