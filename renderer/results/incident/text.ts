import type { StoredIncident } from '../../../shared/model/incident.ts';
import { clockTime, lasted } from '../../lib/format.ts';
import type { KindText } from '../kind.ts';
import { resultWords } from '../words.ts';

const words = resultWords.incident;
const ranks = { danger: 0, warn: 1, none: 2 } as const;

const total = (headlines: StoredIncident['headlines']): number => headlines.reduce((sum, { ms }) => sum + ms, 0);

/** The worst headline, and of those the one that stayed longest. */
const worstOf = (headlines: StoredIncident['headlines']) =>
  headlines.toSorted((a, b) => ranks[a.ground] - ranks[b.ground] || b.ms - a.ms)[0];

/** What servers reported after the first fault has mostly followed from it. */
function causeOf([first, ...later]: StoredIncident['faults']): string {
  const others = later.filter(({ kind }) => kind !== 'warning').map(({ happened }) => happened);
  return first === undefined ? words.noFault : words.cause(first.happened, others);
}

/** Incidents in words. The answer has no duration, since only a client can measure an outage. */
export const incidentText: KindText<StoredIncident> = {
  answer: ({ headlines, faults, writes }) => {
    const ground = worstOf(headlines)?.ground ?? 'warn';
    const title = writes === undefined ? causeOf(faults) : words.title(causeOf(faults), writes);
    return { mark: ground === 'none' ? null : ground, title };
  },
  subject: ({ headlines }) => {
    const worst = worstOf(headlines);
    return worst?.ground === 'danger' ? worst.text : '';
  },
  lead: ({ isRepaired, isReplaced, until }) => {
    const end = isRepaired ? words.repaired : isReplaced === true ? words.replaced : words.open;
    return `${end(clockTime(until))} ${words.notMeasured}`;
  },
  figures: ({ faults, headlines }) => {
    const red = total(headlines.filter(({ ground }) => ground === 'danger'));
    return [
      { name: words.figures.faults, value: String(faults.length) },
      { name: words.figures.observed, value: lasted(total(headlines)) },
      { name: words.figures.red, value: red === 0 ? words.never : lasted(red), isBad: red > 0 },
    ];
  },
};
