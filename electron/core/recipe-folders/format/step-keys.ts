import { optional, required, section } from '../../../lib/files/shape/section.ts';
import { listOf, shortOrLong, type Shape } from '../../../lib/files/shape/shape.ts';
import { integer, script, truth } from '../../../lib/files/shape/values.ts';
import { texts, title, user, withRoleWords } from './common-keys.ts';
import type { FileStep } from './recipe-file.ts';
import { variableName } from './settings.ts';

const step: Shape<FileStep> = section(
  'a step',
  {
    title: required(title, 'What the step does, e.g. `Add a learner`.'),
    run: required(script, 'Its commands. An exit code other than 0 fails the step.'),
    on: optional(
      withRoleWords('node', 'peer', 'leader', 'others', 'all'),
      'node',
      '`node`: the node that is set up, removed or acted on. `peer`: one working member; in `bootstrap`, only the first node. `others`, `all`: the running members without or with that node, one after the other.',
    ),
    user: user('the script'),
    save: optional(variableName, null, 'A variable that has the output of this step in the later steps of the run.'),
    retry: optional(
      shortOrLong(truth, texts),
      false,
      'Repeats the step after a failure, until `timeout`. With a list: only if its output contains one of the texts.',
    ),
    check: optional(
      truth,
      false,
      'For the first steps of `join`, `recoverQuorum` and `upgrade`: the step changes nothing, and runs before any node is created, changed or removed. If it fails, the operation is refused with its last line. A deploy skips it.',
    ),
    timeout: optional(integer(1, 3600, 's'), 60, 'The step fails after this time.'),
  },
  {
    synonyms: {
      name: 'title',
      command: 'run',
      cmd: 'run',
      script: 'run',
      shell: 'run',
      register: 'save',
      retries: 'retry',
    },
  },
);

/**
 * The schema of a list of steps in `recipe.yaml`, such as `bootstrap` or the `steps` of an action.
 * @param least pass 1 if the list must not be empty
 */
export const steps = (least?: 1): Shape<readonly FileStep[]> =>
  listOf(step, 'a list of steps', { most: 40, ...(least && { least }) });
