import type { ChallengeView } from '../../../shared/model/challenge.ts';
import type * as Json from '../../../shared/public/index.ts';
import type { JsonKeys } from '../../core/public-json/keys.ts';

const stepKeys = [{ why: 'text', commands: ['text'] }] as const;

/** The keys of a challenge that `--json` prints, with the type of each. Other keys of the model are left out. */
export const challengeKeys: JsonKeys<ChallengeView, Json.Challenge> = {
  lab: 'text',
  recipe: 'text',
  level: 'text',
  seed: 'number',
  state: 'text',
  report: 'text',
  goals: [
    {
      id: 'text',
      text: 'text',
      isMet: 'boolean',
      seen: 'text',
      failure: { node: 'text', command: 'text', error: 'text' },
    },
  ],
  hints: [{ kind: 'text', lines: ['text'], steps: stepKeys }],
  ending: {
    causes: [{ name: 'text', title: 'text', warning: 'text', repair: ['text'], steps: stepKeys }],
    typed: [{ at: 'number', node: 'text', text: 'text' }],
    next: { recipe: 'text', level: 'text', seed: 'number' },
  },
};
