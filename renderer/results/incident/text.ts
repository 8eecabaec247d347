import type { StoredIncident } from '../../../shared/model/incident.ts';
import { clockTime, span } from '../../lib/format.ts';
import type { KindText } from '../kind.ts';
import { resultWords } from '../words.ts';

const words = resultWords.incident;
const ranks = { danger: 0, warn: 1, none: 2 } as const;

const total = (headlines: StoredIncident['headlines']): number => headlines.reduce((sum, { ms }) => sum + ms, 0);

/** Incidents in words. The answer is the worst headline, and of those the one that stayed longest. */
export const incidentText: KindText<StoredIncident> = {
  answer: ({ headlines, faults }) => {
    const [worst] = headlines.toSorted((a, b) => ranks[a.ground] - ranks[b.ground] || b.ms - a.ms);
    if (worst === undefined) return { mark: 'warn', title: faults[0]?.happened ?? '' };
    return { mark: worst.ground === 'none' ? null : worst.ground, title: words.title(worst.text, span(worst.ms)) };
  },
  subject: ({ faults: [first, ...others] }) => `${first?.happened ?? ''}${others.length > 0 ? ', …' : ''}`,
  lead: ({ isRepaired, until }) => (isRepaired ? words.repaired : words.open)(clockTime(until)),
  figures: ({ faults, headlines }) => {
    const red = total(headlines.filter(({ ground }) => ground === 'danger'));
    return [
      { name: words.figures.faults, value: String(faults.length) },
      { name: words.figures.observed, value: span(total(headlines)) },
      { name: words.figures.red, value: red === 0 ? words.never : span(red), isBad: red > 0 },
    ];
  },
};
