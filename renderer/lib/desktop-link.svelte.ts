import { getContext } from 'svelte';
import type { DesktopAction, DesktopNotice } from '../../shared/model/desktop-notice.ts';
import type { DesktopBridge } from './dial.ts';

/** The page's link to the main process of the desktop app: its notices, and the commands of its menu. */
export class DesktopLink {
  #notices = $state.raw<readonly DesktopNotice[]>([]);

  constructor(private readonly bridge: DesktopBridge) {
    bridge.watchNotices((notices) => (this.#notices = notices));
  }

  /** The notices to show. Reactive. */
  get notices(): readonly DesktopNotice[] {
    return this.#notices;
  }

  /** Calls the listener whenever the user chooses the manual in the Help menu. */
  onManualRequested(listener: () => void): void {
    this.bridge.onManualRequested(listener);
  }

  /** Performs the action of a notice's button. */
  act(action: DesktopAction): void {
    this.bridge.act(action);
  }
}

/** Returns the link from the context of the app's components, where its class is its key. Null in a browser. */
export const getDesktopLink = (): DesktopLink | null => getContext<DesktopLink | undefined>(DesktopLink) ?? null;
