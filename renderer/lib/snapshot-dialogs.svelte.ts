/** The state of the dialogs that take a named snapshot and list snapshots. Menus and the command palette open them. */
export class SnapshotDialogs {
  /** The lab for which a snapshot is being named, or null while that dialog is closed. */
  lab = $state<string | null>(null);
  /** Null while the list is closed. */
  list = $state.raw<{ readonly lab: string | null } | null>(null);
  /** How many snapshots were removed in the list, so that other lists can follow. */
  removalCount = $state(0);

  /** Opens the list of a lab's snapshots or, for null, of all labs. */
  showList(lab: string | null): void {
    this.list = { lab };
  }
}
