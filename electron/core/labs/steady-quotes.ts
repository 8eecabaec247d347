import type { DatabaseView, Replica } from '../../../shared/model/database.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import type { Quote } from '../../../shared/model/quote.ts';
import { tokenPattern } from '../../lib/secrets/is-secret.ts';
import { maskPasswords } from '../../lib/secrets/mask-passwords.ts';

/**
 * Milliseconds for which an error is still shown after a newer one has come: one with other words, and one that was
 * shown before.
 */
export const quoteTimes = { other: 30_000, repeated: 600_000 } as const;

/** Characters of an error. A logged statement can have thousands. */
const longest = 600;

interface Held {
  readonly quote: Quote;
  readonly since: Millis;
  /** Of all errors that were shown for this problem. */
  readonly wordings: ReadonlySet<string>;
}

interface Problems {
  readonly databases: readonly DatabaseView[];
  readonly warnings: readonly Warning[];
}

/**
 * Makes the errors that observers quote fit for a view: without secrets, and the same from one retry to the next.
 * Otherwise each retry would be a new view in the flight recorder. An error with another cause is shown at once,
 * because its advice is different.
 */
export class SteadyQuotes {
  #held: ReadonlyMap<string, Held> = new Map();

  of({ databases, warnings }: Problems, now: Millis): Problems {
    const next = new Map<string, Held>();
    const steady = (problem: readonly unknown[], quote: Quote): Quote => {
      const key = JSON.stringify([problem, quote.node, quote.log?.file]);
      const held = next.get(key) ?? newer(this.#held.get(key), quote, now);
      next.set(key, held);
      return held.quote;
    };
    const replicaOf = (replica: Replica, database: string): Replica => {
      const { node, impaired, refusesClients } = replica;
      const advice = warnings.flatMap((one) =>
        one.node === node && one.database === database ? [one.code, one.fix] : [],
      );
      return {
        ...replica,
        ...(impaired?.quote === undefined
          ? {}
          : {
              impaired: { ...impaired, quote: steady([database, node, impaired.cause, impaired.fix], impaired.quote) },
            }),
        ...(refusesClients === undefined
          ? {}
          : { refusesClients: steady([database, advice], { node, text: refusesClients }).text }),
      };
    };
    const steadied = {
      databases: databases.map((database) => {
        if (database.replicas.every((one) => one.refusesClients === undefined && one.impaired?.quote === undefined))
          return database;
        const { outage } = database;
        const replicas = database.replicas.map((replica) => replicaOf(replica, database.id));
        // The outage of a leader that refuses clients is that same sentence.
        const why = replicas.find((_, at) => database.replicas[at]?.refusesClients === outage?.why)?.refusesClients;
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
          : { ...warning, quote: steady([code, node, database, wordingOf(message), fix], quote) };
      }),
    };
    this.#held = next;
    return steadied;
  }
}

function newer(held: Held | undefined, quote: Quote, now: Millis): Held {
  const wording = wordingOf(quote.text);
  const age = held?.wordings.has(wording) === true ? quoteTimes.repeated : quoteTimes.other;
  if (held !== undefined && now - held.since < age) return held;
  const wordings = new Set([...[...(held?.wordings ?? [])].slice(-15), wording]);
  return { quote: { ...quote, text: cleaned(quote.text) }, since: now, wordings };
}

/** Without times, process ids, ports and positions. */
const wordingOf = (text: string): string => text.replaceAll(/[\da-f]+/gi, (word) => (/\d/.test(word) ? '0' : word));

/** One line without secrets, which cannot control a terminal. */
function cleaned(text: string): string {
  const masked = maskPasswords(
    text.replace(/-----BEGIN [A-Z ]*PRIVATE KEY-----.*/s, '••••').replaceAll(tokenPattern, '••••'),
  );
  const line = masked.replaceAll(/\s*\p{Cc}[\p{Cc}\s]*/gu, ' ').trim();
  return line.length > longest ? `${line.slice(0, longest)}…` : line;
}
