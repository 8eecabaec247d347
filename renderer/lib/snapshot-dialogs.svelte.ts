/** The state of the dialog that takes a named snapshot. Menus and the command palette can open it. */
export class SnapshotDialogs {
  /** The lab for which the dialog is open, or null while it is closed. */
  lab = $state<string | null>(null);
}
