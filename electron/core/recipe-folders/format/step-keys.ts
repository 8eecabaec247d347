import { optional, required, section } from '../../../lib/files/shape/section.ts';
import { listShape, scalarOrCollectionShape, type YamlShape } from '../../../lib/files/shape/shape.ts';
import { integerShape, scriptShape, booleanShape } from '../../../lib/files/shape/values.ts';
import { textListShape, titleShape, userKey, roleNameShape, sentenceShape } from './common-keys.ts';
import type { FileStep } from './recipe-file.ts';
import { variableNameShape } from './settings.ts';

const stepShape: YamlShape<FileStep> = section(
  'a step',
  {
    title: required(titleShape, 'What the step does, e.g. `Add a learner`.'),
    run: required(scriptShape, 'The script of the step. An exit code other than 0 fails the step.'),
    on: optional(
      roleNameShape('node', 'peer', 'leader', 'others', 'all'),
      'node',
      'Where the step runs. `node`: the node that is set up, removed or acted on. `peer`: one working member; in `bootstrap`, only the first node. `others`, `all`: the running members without or with that node, one after the other.',
    ),
    user: userKey('the script'),
    save: optional(
      variableNameShape,
      null,
      'The name of a variable in which later steps of the same run get the output of this step.',
    ),
    retry: optional(
      scalarOrCollectionShape(booleanShape, textListShape),
      false,
      'Repeats the step after a failure, until `timeout`. With a list: only if its output contains one of the texts.',
    ),
    check: optional(
      booleanShape,
      false,
      'For the first steps of `join`, `recoverQuorum` and `upgrade`: the step changes nothing, and runs before any node is created, changed or removed. If it fails, the operation is refused, with the last line of its output as the reason. A deploy skips it.',
    ),
    explanation: optional(
      sentenceShape,
      '',
      'For `bootstrap` and `join`: one sentence on what the step does, for users who form the cluster step by step.',
    ),
    done: optional(
      scriptShape,
      null,
      "For `bootstrap` and `join`: a script that changes nothing, and succeeds if the step's result exists, so that the step also ticks if a user types other commands. If the step has `save`, it prints that value. Without it, a step ticks once it has run, or the node is a member.",
    ),
    readOnly: optional(
      booleanShape,
      false,
      'For `bootstrap` and `join`: the step only reads or waits. A deploy lists it under "Show all commands". Users who form the cluster step by step do not type it: Quorate runs it if a later step needs its output.',
    ),
    timeout: optional(
      integerShape(1, 3600, 's'),
      60,
      'The step fails after this time. It gets more while the machine is slow, or while it prints new output.',
    ),
  },
  {
    suggestedKeys: {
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

/** The shape of a list of steps in `recipe.yaml`, such as `bootstrap` or the `steps` of an action. */
export const stepListShape = (minSteps?: 1): YamlShape<readonly FileStep[]> =>
  listShape(stepShape, 'a list of steps', { max: 40, ...(minSteps === undefined ? {} : { min: minSteps }) });
