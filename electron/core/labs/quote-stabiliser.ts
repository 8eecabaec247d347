import type { DatabaseView, Replica } from '../../../shared/model/database.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import type { Quote } from '../../../shared/model/quote.ts';
import { tokenPattern } from '../../lib/secrets/is-secret.ts';
import { maskPasswords } from '../../lib/secrets/mask-passwords.ts';

/**
 * How long a quoted error is shown before a newer one may replace it. `other` applies if the newer error has a new
 * wording, and `repeated` if its wording was shown before.
 */
export const quoteHoldMs = { other: 30_000, repeated: 600_000 } as const;

/** Longer errors are truncated. A logged statement can have thousands of characters. */
const maxQuoteLength = 600;

/** How many earlier wordings are remembered for one problem. */
const maxEarlierWordings = 15;

interface HeldQuote {
  readonly quote: Quote;
  readonly since: Millis;
  /** The normalised wordings of the errors that were shown for this problem. */
  readonly wordings: ReadonlySet<string>;
}

interface Problems {
  readonly databases: readonly DatabaseView[];
  readonly warnings: readonly Warning[];
}

/**
 * Prepares the errors that observers quote for a view: masks secrets, and keeps a quote the same from one retry to the
 * next. Otherwise each retry would be a new view in the flight recorder. An error with another cause is shown at once,
 * because its advice is different.
 */
export class QuoteStabiliser {
  #held: ReadonlyMap<string, HeldQuote> = new Map();

  stabilise({ databases, warnings }: Problems, now: Millis): Problems {
    const nowHeld = new Map<string, HeldQuote>();
    // `problem` lists the values that identify a problem. If any of them changes, the new quote is shown at once.
    const stabiliseQuote = (problem: readonly unknown[], quote: Quote): Quote => {
      const key = JSON.stringify([problem, quote.node, quote.log?.file]);
      const held = nowHeld.get(key) ?? chooseQuote(this.#held.get(key), quote, now);
      nowHeld.set(key, held);
      return held.quote;
    };
    const stabiliseReplica = (replica: Replica, database: string): Replica => {
      const { node, impaired, refusesClients } = replica;
      const advice = warnings.flatMap((one) =>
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
          : { refusesClients: stabiliseQuote([database, advice], { node, text: refusesClients }).text }),
      };
    };
    const stabilised = {
      databases: databases.map((database) => {
        if (database.replicas.every((one) => one.refusesClients === undefined && one.impaired?.quote === undefined))
          return database;
        const { outage } = database;
        const replicas = database.replicas.map((replica) => stabiliseReplica(replica, database.id));
        // If the leader refuses clients, the outage repeats that sentence, so it needs the same replacement.
        const why = replicas.find(
          (_, index) => database.replicas[index]?.refusesClients === outage?.why,
        )?.refusesClients;
        return {
          ...database,
          replicas,
          ...(outage === undefined || why === undefined ? {} : { outage: { ...outage, why } }),
        };
      }),
      warnings: warnings.map((warning) => {
        const { code, node, database, message, fix, quote } = warning;
        return quote === undefined
          ? warning
          : { ...warning, quote: stabiliseQuote([code, node, database, normaliseWording(message), fix], quote) };
      }),
    };
    this.#held = nowHeld;
    return stabilised;
  }
}

/** Returns the quote to show: the held one until it is old enough, and then the new one. */
function chooseQuote(held: HeldQuote | undefined, quote: Quote, now: Millis): HeldQuote {
  const wording = normaliseWording(quote.text);
  const holdMs = held?.wordings.has(wording) === true ? quoteHoldMs.repeated : quoteHoldMs.other;
  if (held !== undefined && now - held.since < holdMs) return held;
  const earlierWordings = [...(held?.wordings ?? [])].slice(-maxEarlierWordings);
  const wordings = new Set([...earlierWordings, wording]);
  return { quote: { ...quote, text: sanitise(quote.text) }, since: now, wordings };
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
