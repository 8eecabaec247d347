import type { Page } from '@playwright/test';
import type { ShownDialog, ShownSaveDialog } from './electron-double.ts';

/** A running desktop app, in real Electron or on the stand-in. Steps that use it are the same for both. */
export interface DesktopDriver {
  readonly page: Page;
  /** Closes the window as its button does. On macOS, where that does not quit, it chooses Quit. */
  requestQuit(): Promise<void>;
  /** Waits for the next dialog of the system, presses one of its buttons, and returns the dialog. */
  answer(button: string): Promise<ShownDialog>;
  /** Waits for the system's save dialog, chooses a path in it, and returns the dialog. Null cancels it. */
  saveAs(path: string | null): Promise<ShownSaveDialog>;
  /** Drops a file or a folder on the window, as from a file manager. */
  drop(path: string): Promise<void>;
  /** Ends the app without questions, as a logout does, and removes its profile. */
  close(): Promise<void>;
  /** Resolves when the main process has exited. */
  readonly exited: Promise<unknown>;
}
