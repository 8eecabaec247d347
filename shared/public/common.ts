/** In milliseconds since 1970. */
export type Millis = number;

/**
 * The source and the age of a value. While the source does not respond, `answers` is false, and the value is
 * the last known one. It must not be taken for the current one.
 */
export interface Observed {
  /** The program or file that the value is from, e.g. `ovn-appctl cluster/status`. */
  readonly source: string;
  /** Time of the last response. Null if there was none. */
  readonly observedAt: Millis | null;
  /** Whether the source responds now. If not, the other values are the last known ones. */
  readonly answers: boolean;
  /** Set while the source has neither responded nor failed: before its first response, and with `silentSince`. */
  readonly asking?: true;
  /** Since when nothing has reached Quorate from the source's node, although it runs. The source may well work. */
  readonly silentSince?: Millis;
}

/** The value of a setting. */
export type Setting = string | number | boolean;
