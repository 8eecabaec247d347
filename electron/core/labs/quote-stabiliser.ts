import type { DatabaseView } from '../../../shared/model/database.ts';
import type { Replica } from '../../../shared/model/replica.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import type { Quote } from '../../../shared/model/quote.ts';
import { maskSecrets } from '../../lib/secrets/mask-secrets.ts';

/**
 * How long a quoted error is shown before a newer one may replace it. The time is longer if the newer error only
 * repeats a wording that was already shown.
 */
export const quoteHoldMs = { beforeNewWording: 30_000, beforeRepeatedWording: 600_000 } as const;

/** Longer errors are truncated. A logged statement can have thousands of characters. */
const maxQuoteLength = 600;

/** How many earlier wordings are remembered for one problem. */
const maxEarlierWordings = 15;

interface HeldQuote {
  readonly quote: Quote;
  readonly shownSince: Millis;
  /** The normalised wordings of the errors that were shown for this problem. */
  readonly shownWordings: ReadonlySet<string>;
}

interface Problems {
  readonly databases: readonly DatabaseView[];
  readonly warnings: readonly Warning[];
}

/**
 * Returns the quote to show for a problem, given its latest quote.
 * @param problemIdentity the values that identify the problem. If one changes, the new quote is shown at once
 */
type StabiliseQuote = (problemIdentity: readonly unknown[], quote: Quote) => Quote;

/**
 * Prepares quotes for a view. A quote is the text of a server's error that an observer attaches to a warning or a
 * replica. This class masks secrets in each quote, and holds a quote unchanged while the server retries and logs
 * slightly different errors. Otherwise each retry would be a new view in the flight recorder. An error with another
 * cause is shown at once, because its advice is different.
 */
export class QuoteStabiliser {
  #held: ReadonlyMap<string, HeldQuote> = new Map();

  /**
   * Returns the databases and warnings with their quotes stabilised. Quotes of problems that have gone are forgotten.
   */
  stabilise({ databases, warnings }: Problems, now: Millis): Problems {
    const heldAfterThisView = new Map<string, HeldQuote>();
    const stabiliseQuote: StabiliseQuote = (problemIdentity, quote) => {
      const key = JSON.stringify([problemIdentity, quote.node, quote.log?.file]);
      const held = heldAfterThisView.get(key) ?? chooseQuote(this.#held.get(key), quote, now);
      heldAfterThisView.set(key, held);
      return held.quote;
    };
    const stabilised = {
      databases: databases.map((database) => stabiliseDatabase(database, warnings, stabiliseQuote)),
      warnings: warnings.map((warning) => stabiliseWarning(warning, stabiliseQuote)),
    };
    this.#held = heldAfterThisView;
    return stabilised;
  }
}

function stabiliseWarning(warning: Warning, stabiliseQuote: StabiliseQuote): Warning {
  const { code, node, database, message, fix, quote } = warning;
  if (quote === undefined) return warning;
  return { ...warning, quote: stabiliseQuote([code, node, database, normaliseWording(message), fix], quote) };
}

/** Stabilises the quotes of a database's replicas, and the reason for its outage if that repeats one of them. */
function stabiliseDatabase(
  database: DatabaseView,
  warnings: readonly Warning[],
  stabiliseQuote: StabiliseQuote,
): DatabaseView {
  const hasNoQuotes = database.replicas.every(
    (one) => one.refusesClients === undefined && one.impaired?.quote === undefined,
  );
  if (hasNoQuotes) return database;
  const { outage } = database;
  const replicas = database.replicas.map((replica) => stabiliseReplica(replica, database.id, warnings, stabiliseQuote));
  // If the leader refuses clients, `outage.why` is a copy of its error, and has to stay equal to it.
  const quotedReplicaIndex = database.replicas.findIndex((replica) => replica.refusesClients === outage?.why);
  const stabilisedOutageReason = replicas[quotedReplicaIndex]?.refusesClients;
  if (outage === undefined || stabilisedOutageReason === undefined) return { ...database, replicas };
  return { ...database, replicas, outage: { ...outage, why: stabilisedOutageReason } };
}

/**
 * Stabilises the two errors that a replica can have: `impaired.quote`, which says why it cannot vote or replicate, and
 * `refusesClients`, which is the bare text of the error that its clients get.
 */
function stabiliseReplica(
  replica: Replica,
  databaseId: string,
  warnings: readonly Warning[],
  stabiliseQuote: StabiliseQuote,
): Replica {
  const { node, impaired, refusesClients } = replica;
  let stabilised = { ...replica };
  if (impaired?.quote !== undefined) {
    const quote = stabiliseQuote([databaseId, node, impaired.cause, impaired.fix], impaired.quote);
    stabilised = { ...stabilised, impaired: { ...impaired, quote } };
  }
  if (refusesClients !== undefined) {
    // A bare text has no cause or advice to identify its problem, so the warnings about the replica stand in for them.
    const warningCodesAndFixes = warnings.flatMap((one) =>
      one.node === node && one.database === databaseId ? [one.code, one.fix] : [],
    );
    const { text } = stabiliseQuote([databaseId, warningCodesAndFixes], { node, text: refusesClients });
    stabilised = { ...stabilised, refusesClients: text };
  }
  return stabilised;
}

/** Returns the quote to show. That is the held quote until its hold time is over, and then the new quote. */
function chooseQuote(held: HeldQuote | undefined, quote: Quote, now: Millis): HeldQuote {
  const wording = normaliseWording(quote.text);
  const holdMs =
    held?.shownWordings.has(wording) === true ? quoteHoldMs.beforeRepeatedWording : quoteHoldMs.beforeNewWording;
  if (held !== undefined && now - held.shownSince < holdMs) return held;
  const earlierWordings = [...(held?.shownWordings ?? [])].slice(-maxEarlierWordings);
  const wordings = new Set([...earlierWordings, wording]);
  return { quote: { ...quote, text: sanitise(quote.text) }, shownSince: now, shownWordings: wordings };
}

/**
 * Normalises an error by replacing each decimal or hexadecimal number with `0`: times, process ids, ports and
 * positions.
 */
const normaliseWording = (text: string): string =>
  text.replaceAll(/[\da-f]+/gi, (word) => (/\d/.test(word) ? '0' : word));

/** Reduces an error to one line without secrets or terminal control characters. */
function sanitise(text: string): string {
  const line = maskSecrets(text)
    .replaceAll(/\s*\p{Cc}[\p{Cc}\s]*/gu, ' ')
    .trim();
  return line.length > maxQuoteLength ? `${line.slice(0, maxQuoteLength)}…` : line;
}
