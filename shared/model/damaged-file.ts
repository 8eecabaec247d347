/** A file in the user's state folder that could not be read completely, and was set aside. */
export interface DamagedFile {
  /** The name it had, e.g. `drills.jsonl`. */
  readonly name: string;
  /** Where its content is now. Absolute. */
  readonly path: string;
}
