import { optional, required, section } from '../../../lib/files/shape/section.ts';
import {
  booleanShape,
  integerShape,
  scriptShape,
  strictLineShape,
  wordShape,
} from '../../../lib/files/shape/values.ts';
import { variableNameShape } from './settings.ts';

/** The shape of a key under `timers`. */
export const timerNameShape = wordShape(
  'name of a timer',
  /^\w[\w .-]{0,59}$/,
  'letters, digits, spaces, `_`, `.` and `-`',
);

/** The shape of one entry under `timers`. */
export const timerShape = section('a timer', {
  default: required(integerShape(0, 86_400_000, 'ms'), "The product's own default, e.g. `30s`."),
  read: required(
    scriptShape,
    'Prints the value that the running server uses, e.g. `3s`. A number alone means milliseconds. If it fails on all nodes, the value of `setting` counts.',
  ),
  setting: optional(
    variableNameShape,
    null,
    'The `integer` setting that sets this timer. Its unit must be `ms` or `s`.',
  ),
  restore: optional(
    strictLineShape(300),
    null,
    "The product's command that restores the default in a running lab. It is shown, and never run. Needed without `setting`.",
  ),
  perNode: optional(booleanShape, false, 'Whether each node has its own value. `read` then runs on all of them.'),
});
