/** A file that the user has chosen in the desktop app's save dialog. The page never learns or names its path. */
export interface ChosenFile {
  readonly id: number;
  /** The name without the folder, which the user may have changed. */
  readonly name: string;
}

/**
 * How the page saves a file through the desktop app's main process. A failure to write is a result and not an error,
 * because Electron would put its own words before the message. Such a result is a sentence, and ends the save. The
 * chosen file only changes in a `finish` that returns null.
 */
export interface DesktopSaving {
  /** Shows the system's save dialog. Returns null if the user cancels it. */
  choose(suggestedName: string): Promise<ChosenFile | null>;
  /** Appends bytes, given in Base64. Returns why that failed, or null. */
  append(id: number, base64: string): Promise<string | null>;
  /** Puts the file in place. Returns why that failed, or null. */
  finish(id: number): Promise<string | null>;
  /** Ends the save, and removes what it has written. */
  discard(id: number): Promise<void>;
}
