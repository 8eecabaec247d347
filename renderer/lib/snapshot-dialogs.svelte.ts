/** The dialog that takes a snapshot with a name. Menus and the palette can open it. */
export class SnapshotDialogs {
  /** Null while it is closed. */
  lab = $state<string | null>(null);
}
