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
  async start(walkthrough: WalkthroughCard, lab?: string): Promise<void> {
    if (walkthrough.shipped) return this.startConfirmed(walkthrough.name, lab);
    this.shell.walkthroughDialogs.open({ kind: 'file', name: walkthrough.name, ...(lab === undefined ? {} : { lab }) });
  }

  /**
   * Starts a walkthrough without the review dialog, because it ships with Quorate or the user has seen its commands.
   * @param allowsHostPrivileges whether the user has allowed its labs to have privileges over the host machine
   */
  async startConfirmed(name: string, lab?: string, allowsHostPrivileges = false): Promise<void> {
    const input = {
      name,
      confirmed: true,
      ...(allowsHostPrivileges ? { hostRights: allowsHostPrivileges } : {}),
      ...(lab === undefined ? {} : { lab }),
    };
    const started = await this.shell.callWithRecipeApproval('walkthrough.start', input);
    if (started.runId !== null) this.shell.followRun(started.lab, started.runId, 'deploy');
    this.shell.router.go({ page: 'lab', lab: started.lab });
  }

  /** Returns the command palette's entries that start a walkthrough or open a walkthrough file. */
  listPaletteActions(walkthroughs: readonly WalkthroughCard[]): readonly PaletteAction[] {
    return [
      ...walkthroughs.map((walkthrough) => ({
        id: `walkthrough:${walkthrough.name}`,
        group: text.paletteGroup,
        title: isWalkthroughInProgress(walkthrough)
          ? text.resumeName(walkthrough.title)
          : text.startName(walkthrough.title),
        ...(this.shell.canDeploy ? {} : { unavailableReason: words.engine.notFound }),
        run: () => void this.shell.awaitOrShowError(this.start(walkthrough)),
      })),
      {
        id: 'walkthrough-file',
        group: text.paletteGroup,
        title: text.openFileName,
        run: () => void this.shell.awaitOrShowError(chooseWalkthrough(this.shell)),
      },
    ];
  }

  /** Returns the command palette's entries for the walkthroughs that can be done in an open lab. */
  listLabPaletteActions(lab: LabView): readonly PaletteAction[] {
    return this.#listSuitableWalkthroughs(lab).map((walkthrough) => ({
      id: `walkthrough-in-lab:${walkthrough.name}`,
      group: text.paletteGroup,
      title: text.startIn(lab.name, walkthrough.title),
      run: () => void this.shell.awaitOrShowError(this.start(walkthrough, lab.name)),
    }));
  }

  /** Returns the submenu of the walkthroughs that can be done in a lab, or nothing if there are none. */
  listLabSubmenus(lab: LabView): readonly SubMenu[] {
    const walkthroughs = this.#listSuitableWalkthroughs(lab);
    const items = walkthroughs.map((walkthrough) => ({
      id: walkthrough.name,
      title: walkthrough.title,
      run: () => void this.shell.awaitOrShowError(this.start(walkthrough, lab.name)),
    }));
    return walkthroughs.length === 0 ? [] : [{ id: 'walkthroughs', title: text.labMenuTitle, items }];
  }

  #listSuitableWalkthroughs({ request }: LabView): readonly WalkthroughCard[] {
    return this.shell.stores.walkthroughs.filter(({ needs }) => explainUnsuitableLab(needs, request) === null);
  }
}

/** Whether the user has done all steps of a walkthrough. */
export const isWalkthroughFinished = ({ progress, steps }: WalkthroughCard): boolean => progress?.done === steps.length;

/** Whether a walkthrough can be continued: its lab still exists, and some steps are not done. */
export function isWalkthroughInProgress({ progress, steps }: WalkthroughCard): boolean {
  return progress !== null && progress.lab !== null && progress.done < steps.length;
}
