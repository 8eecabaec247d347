/** A file of the user's state folder that could not be read whole, and was kept aside. */
export interface DamagedFile {
  /** The name it had, e.g. `drills.jsonl`. */
  readonly name: string;
  /** Where its content is now. Absolute. */
  readonly path: string;
}
