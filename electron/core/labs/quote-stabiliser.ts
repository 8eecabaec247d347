import type { DatabaseView, Replica } from '../../../shared/model/database.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import type { Quote } from '../../../shared/model/quote.ts';
import { tokenPattern } from '../../lib/secrets/is-secret.ts';
import { maskPasswords } from '../../lib/secrets/mask-passwords.ts';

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
    // If any value of `problemIdentity` changes, it is another problem, whose quote is shown at once.
    const stabiliseQuote = (problemIdentity: readonly unknown[], quote: Quote): Quote => {
      const key = JSON.stringify([problemIdentity, quote.node, quote.log?.file]);
      const held = heldAfterThisView.get(key) ?? chooseQuote(this.#held.get(key), quote, now);
      heldAfterThisView.set(key, held);
      return held.quote;
    };
    // A replica has two possible quotes: why it is impaired, and why it refuses clients (the text in `refusesClients`).
    const stabiliseReplica = (replica: Replica, database: string): Replica => {
      const { node, impaired, refusesClients } = replica;
      const warningCodesAndFixes = warnings.flatMap((one) =>
        one.node === node && one.database === database ? [one.code, one.fix] : [],
      );
      return {
        ...replica,
        ...(impaired?.quote === undefined
          ? {}
          : {
              impaired: {
                ...impaired,
                quote: stabiliseQuote([database, node, impaired.cause, impaired.fix], impaired.quote),
              },
            }),
        ...(refusesClients === undefined
          ? {}
          : { refusesClients: stabiliseQuote([database, warningCodesAndFixes], { node, text: refusesClients }).text }),
      };
    };
    const stabilised = {
      databases: databases.map((database) => {
        const hasNoQuotes = database.replicas.every(
          (one) => one.refusesClients === undefined && one.impaired?.quote === undefined,
        );
        if (hasNoQuotes) return database;
        const { outage } = database;
        const replicas = database.replicas.map((replica) => stabiliseReplica(replica, database.id));
        // If the leader refuses clients, the reason for the outage repeats the leader's quote, and has to stay equal to
        // it.
        const quotedReplicaIndex = database.replicas.findIndex((replica) => replica.refusesClients === outage?.why);
        const stabilisedOutageReason = replicas[quotedReplicaIndex]?.refusesClients;
        return {
          ...database,
          replicas,
          ...(outage === undefined || stabilisedOutageReason === undefined
            ? {}
            : { outage: { ...outage, why: stabilisedOutageReason } }),
        };
      }),
      warnings: warnings.map((warning) => {
        const { code, node, database, message, fix, quote } = warning;
        return quote === undefined
          ? warning
          : { ...warning, quote: stabiliseQuote([code, node, database, normaliseWording(message), fix], quote) };
      }),
    };
    this.#held = heldAfterThisView;
    return stabilised;
  }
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
  const masked = maskPasswords(
    text.replace(/-----BEGIN [A-Z ]*PRIVATE KEY-----.*/s, '••••').replaceAll(tokenPattern, '••••'),
  );
  const line = masked.replaceAll(/\s*\p{Cc}[\p{Cc}\s]*/gu, ' ').trim();
  return line.length > maxQuoteLength ? `${line.slice(0, maxQuoteLength)}…` : line;
}
