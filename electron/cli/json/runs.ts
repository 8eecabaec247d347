import type { WireError } from '../../../shared/errors.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import { toPublicRunKind, type RemovalReceipt, type RunView } from '../../../shared/model/run.ts';
import type * as Json from '../../../shared/public/index.ts';
import { computedKey, type JsonKeys } from '../../core/public-json/keys.ts';

/** The keys that `--json` prints for an error, with the type of each. Other keys of the model are left out. */
export const failureKeys: JsonKeys<WireError, Json.Failure> = {
  code: 'text',
  message: 'text',
  fix: 'text',
  field: 'text',
  at: { line: 'number', column: 'number' },
  detail: 'text',
  // This is a getter because the definition is recursive: an error can contain other errors.
  get others() {
    return [failureKeys] as const;
  },
  recipeVersion: 'text',
};

/** The public JSON keys of a destroy's receipt, which lists what was removed and what remained. */
export const receiptKeys: JsonKeys<RemovalReceipt, Json.Receipt> = {
  removed: [{ kind: 'text', name: 'text' }],
  remained: [{ kind: 'text', name: 'text', why: 'text' }],
  keptSnapshots: ['text'],
  closedTerminals: 'number',
  ms: 'number',
};

/** The public JSON keys of a run, with its steps and their commands. */
export const runKeys: JsonKeys<RunView, Json.Run> = {
  id: 'text',
  lab: 'text',
  kind: computedKey('text', ({ kind }: RunView) => toPublicRunKind(kind)),
  title: 'text',
  state: 'text',
  startedAt: 'number',
  endedAt: 'number',
  steps: [
    {
      id: 'text',
      title: 'text',
      on: 'text',
      state: 'text',
      startedAt: 'number',
      endedAt: 'number',
      commands: [
        {
          on: 'text',
          line: 'text',
          state: 'text',
          startedAt: 'number',
          endedAt: 'number',
          exitCode: 'number',
          output: 'text',
          hasSecret: 'boolean',
        },
      ],
      note: 'text',
      hasResult: 'flag',
      error: failureKeys,
    },
  ],
  addsSteps: 'flag',
  error: failureKeys,
  made: { containers: 'number', networks: 'number' },
  receipt: receiptKeys,
};

/** The public JSON keys of an event of `quorate events`. */
export const labEventKeys: JsonKeys<LabEvent, Json.LabEvent> = {
  timestamp: 'text',
  type: 'text',
  action: 'text',
  actor_id: 'text',
  actor_name: 'text',
  attributes: 'any',
};
