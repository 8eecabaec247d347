import { getContext, setContext } from 'svelte';
import type { Shell } from './shell.svelte.ts';
import { words } from './words.ts';

/** The lab that a dialog is about. The dialog closes with it, so that its answer never reaches a later lab. */
interface DialogLab {
  /** `labId` is undefined while no lab has the name. Reactive. */
  find(): { readonly name: string; readonly labId: string | undefined };
  announceClosing(name: string): void;
}

const contextKey = Symbol('dialog lab');

/** Says which lab the dialogs below the calling component are about. */
export function setDialogLab({ stores, toasts }: Shell, getName: () => string | undefined): void {
  setContext<DialogLab>(contextKey, {
    find: () => {
      const name = getName() ?? '';
      return { name, labId: stores.lab(name)?.labId };
    },
    announceClosing: (name) => void toasts.show({ mark: 'warn', title: words.confirmations.closedWithLab(name) }),
  });
}

/** Returns what an ancestor of the calling component has passed to {@link setDialogLab}, if anything. */
export const getDialogLab = (): DialogLab | undefined => getContext<DialogLab | undefined>(contextKey);
