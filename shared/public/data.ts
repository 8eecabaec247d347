/** How many objects of one kind a database has. */
export interface DataCount {
  /** The product's own name for the kind, e.g. `Logical_Switch`. */
  readonly kind: string;
  readonly count: number;
  /** The count and kind as text, e.g. `31 switches`. */
  readonly text: string;
}

/** A file with the contents of a lab's database. */
export interface DataFile {
  readonly lab: string;
  /** The file's path, as it was given. */
  readonly file: string;
  /** Title of the database, e.g. `OVN Northbound`. */
  readonly database: string;
  /** The kind of file, e.g. `clustered database, schema 7.0.0`. */
  readonly format: string;
  /** The counts of the main kinds of objects in the file. */
  readonly has: readonly DataCount[];
  /** What was not loaded, or not saved. */
  readonly leftOut: readonly {
    /** E.g. `2 listeners (Connection)`. */
    readonly what: string;
    /** The reason, as a sentence. */
    readonly why: string;
  }[];
  /** Sentences about anything else that is worth knowing. */
  readonly notes: readonly string[];
}

/** A file that was loaded into a lab. */
export interface LoadedData extends DataFile {
  /** The counts of the objects that the lab had before. */
  readonly replaces: readonly DataCount[];
  /** The errors that the product has reported while it read the files. */
  readonly errors: readonly {
    readonly file: string;
    /** Null if the format has no lines. */
    readonly line: number | null;
    readonly message: string;
    /** Whether the error made the load skip data. That is only possible with `--ignore-errors`. */
    readonly losesData: boolean;
  }[];
  /** The paths of all files, as they were given. `file` is the first. */
  readonly files: readonly string[];
  /**
   * The path of the backup file with the data from before the load. It is stored until the next load, or until the lab
   * is destroyed.
   */
  readonly earlierData: string;
  /** An estimate of the memory limit that each node needs for this data. */
  readonly memoryMiB: number;
}
