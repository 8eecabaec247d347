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
  /** Set while the source is unobserved: its first response is outstanding, or its node is silent. */
  readonly asking?: true;
  /** Since when nothing has come through from the source's node, although it runs. That is no failure of the source. */
  readonly silentSince?: Millis;
}

/** Whether nothing is known about a source at present: it has neither responded, nor been seen to fail. */
export const isUnobserved = ({ answers, asking }: Pick<Observed, 'answers' | 'asking'>): boolean =>
  !answers && asking === true;

/** Whether there is evidence that a source does not respond. */
export const hasFailed = (observed: Pick<Observed, 'answers' | 'asking'>): boolean =>
  !observed.answers && !isUnobserved(observed);
