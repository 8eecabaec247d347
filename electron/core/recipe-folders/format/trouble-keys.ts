import { nodeActions } from '../../../../shared/model/node-action.ts';
import { optional, required, section } from '../../../lib/files/shape/section.ts';
import {
  listShape,
  mapShape,
  transformShape,
  refineShape,
  scalarOrCollectionShape,
  type YamlShape,
} from '../../../lib/files/shape/shape.ts';
import { strictLineShape, enumShape, scriptShape, booleanShape } from '../../../lib/files/shape/values.ts';
import type { FaultStep, HealthyVariant, Trouble } from '../../recipes/troubles/trouble.ts';
import {
  expectedVerdictShape,
  nameShape,
  nodeCountShape,
  sentenceShape,
  textListShape,
  titleShape,
  userKey,
  settingTextsShape,
  roleNameShape,
} from './common-keys.ts';
import type { FileCause } from './recipe-file.ts';

const patternShape = strictLineShape(200);

/** A single pattern or a list of patterns. Both forms yield a list. */
const patternListShape = scalarOrCollectionShape(
  transformShape(patternShape, (pattern): readonly string[] => [pattern]),
  textListShape,
);

/**
 * `section` defines a YAML map with fixed keys, each as `required(shape, help)` or `optional(shape, default, help)`.
 */
const causeShape: YamlShape<FileCause> = section(
  'a cause',
  {
    pattern: required(
      patternListShape,
      'The text to look for in the error of a client or a status script, in an `outage`, `warning` or diagnosis, or in a recent line of a log of that node. `*` stands for any characters. With a list, any entry may match. If several causes match lines that were logged together, the first cause counts.',
    ),
    sentence: required(
      sentenceShape,
      'Explains what the error means and, if there is no `repair` or `command`, what to do about it.',
    ),
    repair: optional(
      nameShape,
      null,
      'The id of the action that repairs the problem, or `remove-member` for a node that has to be replaced.',
    ),
    command: optional(
      strictLineShape(300),
      null,
      'A command of the product that repairs the problem when run on that node. Use it instead of `repair`.',
    ),
  },
  { suggestedKeys: { match: 'pattern', message: 'sentence', fix: 'repair', action: 'repair' } },
);

/**
 * The shape of the key `causes` in `recipe.yaml`: the product's known error messages. The first entry that matches the
 * newest log line applies.
 */
export const causesShape = listShape(causeShape, 'a list of causes', { max: 60 });

const roleShape = roleNameShape('leader', 'follower', 'other', 'followers', 'all');

/** A fault step as its author writes it: one step that causes or repairs a trouble. */
const rawFaultStepShape = section(
  'a fault step',
  {
    on: optional(
      roleShape,
      'leader',
      'The nodes that the step applies to, by the roles that they had before the first step. `follower` and `other` are the first two followers.',
    ),
    run: optional(
      scriptShape,
      null,
      'The script to run. Exit code 77 skips the trouble, for a lab in which it cannot be produced.',
    ),
    user: userKey('the script'),
    do: optional(nameShape, null, 'The id of an action to run, instead of `run`.'),
    with: optional(settingTextsShape, {}, 'Settings of that action.'),
    act: optional(enumShape(...nodeActions), null, 'What the engine does to the nodes, instead of `run`.'),
  },
  { suggestedKeys: { command: 'run', script: 'run', action: 'do' } },
);

const invalidStepPlaceholder = { on: 'leader', run: '' } as FaultStep;

/**
 * The shape of a fault step, which must be exactly one of: a script (`run`), an action of the recipe (`do`), or an
 * operation of the engine (`act`).
 */
const faultStepShape = refineShape(rawFaultStepShape, invalidStepPlaceholder, (raw, { path, findings }): FaultStep => {
  const { on, run, user: runAs, act } = raw;
  const hasExactlyOneKind = [run, raw.do, act].filter((value) => value !== null).length === 1;
  if (!hasExactlyOneKind && findings.isValueValid(path))
    findings.refuse(path, [
      'A fault step has exactly one of `run`, `do` and `act`.',
      'Write a separate step for each.',
    ]);
  if (raw.do !== null) return { on, do: raw.do, with: raw.with };
  return act === null ? { on, run: run ?? '', user: runAs } : { on, act };
});

const faultStepListShape = listShape(faultStepShape, 'a list of fault steps', { min: 1, max: 12 });

const solutionStepShape = section(
  'a solution step',
  {
    on: optional(roleShape, 'leader', 'The nodes on which to type the command, by their roles before the trouble.'),
    why: required(sentenceShape, 'The reason for the step. It can contain `$leader`, `$follower` and `$other`.'),
    run: required(
      strictLineShape(400),
      'The command, for a POSIX shell of root. `$node`, `$leader`, `$follower` and `$other` become the names of these nodes, and `$address`, `$leaderAddress` and so on their addresses.',
    ),
  },
  { suggestedKeys: { command: 'run', script: 'run', reason: 'why', title: 'why' } },
);

const challengeShape = section('a challenge', {
  level: optional(
    enumShape('easy', 'medium'),
    'easy',
    'The difficulty. Use `medium` if the trouble persists after a restart of all nodes.',
  ),
  report: optional(sentenceShape, null, 'The symptom as a user would report it. Default: what clients experience.'),
  look: optional(
    sentenceShape,
    null,
    'The first hint, which can contain `$leader`, `$follower` and `$other`. Default: the nodes that the warning names, and the log that it quotes.',
  ),
  alone: optional(
    booleanShape,
    false,
    'Excludes the trouble from `hard` challenges, which combine two troubles. Set it if one of the two would hide the warning of the other.',
  ),
  solution: optional(
    listShape(solutionStepShape, 'a list of solution steps', { min: 1, max: 12 }),
    null,
    'The model repair, with the commands of the product: the last hint, which is also shown at the end. Default: `mend`, followed by the repairs that Quorate offers.',
  ),
});

const troubleShape = section(
  'a trouble',
  {
    title: required(titleShape, 'What has happened, e.g. `The WAL that a standby needs was removed`.'),
    stage: required(faultStepListShape, 'The fault steps that cause the trouble, in order.'),
    about: optional(roleShape, null, 'The nodes that the expected warning must name.'),
    says: optional(
      patternListShape,
      [],
      'Texts that the message or the advice of the expected warning must contain. `*` stands for any characters.',
    ),
    quotes: optional(patternShape, null, 'Text that the line quoted by the expected warning must contain.'),
    harmless: optional(
      booleanShape,
      false,
      'Whether the trouble does no harm. If so, the lab must stay healthy, and no warning is expected.',
    ),
    expect: optional(expectedVerdictShape, null, 'The expected headline in this state, as in `tests`.'),
    mend: optional(
      faultStepListShape,
      null,
      'The steps that a user would take to repair the trouble. Needed if the advice of the warning is only text, with no button.',
    ),
    loses: optional(
      booleanShape,
      false,
      'Whether the repair loses writes. If so, the test adds `force` when the guard refuses the repair.',
    ),
    leavesNoTrace: optional(
      booleanShape,
      false,
      'Whether the repair restores the lab exactly. If so, the next test case reuses the lab instead of deploying a new one.',
    ),
    nodes: optional(
      nodeCountShape,
      null,
      'The number of nodes in the test lab. Default: the default size of the recipe.',
    ),
    set: optional(settingTextsShape, {}, 'The settings of the test lab.'),
    challenge: optional(
      challengeShape,
      null,
      'Offers the trouble as a challenge. If no trouble has this key, all suitable ones are offered as easy challenges.',
    ),
  },
  { suggestedKeys: { name: 'title', steps: 'stage', settings: 'set', warning: 'says', repair: 'mend' } },
);

/**
 * The shape of the key `troubles` in `recipe.yaml`: the scripted faults that a recipe declares. The values of their
 * settings are left as strings.
 */
export const troublesShape = transformShape(
  mapShape(nameShape, troubleShape, 'troubles by name', { max: 40 }),
  (entries) =>
    entries.map(([id, raw]): Trouble => {
      const { about: namedRole, says: expectedTexts, quotes: quotedText, mend: repairSteps } = raw;
      const expectedWarning = {
        texts: expectedTexts,
        ...(namedRole === null ? {} : { about: namedRole }),
        ...(quotedText === null ? {} : { quote: quotedText }),
      };
      return {
        name: id,
        title: raw.title,
        nodes: raw.nodes,
        settings: raw.set,
        stage: raw.stage,
        says: raw.harmless ? null : expectedWarning,
        expect: raw.expect,
        ...(repairSteps === null ? {} : { mend: repairSteps }),
        ...(raw.challenge === null ? {} : { challenge: raw.challenge }),
        ...(raw.loses ? { loses: true } : {}),
        ...(raw.leavesNoTrace ? { leavesNoTrace: true } : {}),
      };
    }),
);

const variantShape = section(
  'a variant',
  {
    title: required(titleShape, 'What was customised, e.g. `Clients use TLS`.'),
    stage: required(faultStepListShape, 'The steps that customise the lab, in order.'),
    check: optional(
      scriptShape,
      null,
      'Succeeds on every member while the variant is in place, and fails on some member before the staging. It runs again after `member add`, also on the new member, and after a drill. `$leader`, `$follower` and `$other` are those of `stage`.',
    ),
    refusesMembers: optional(
      titleShape,
      null,
      'A text in the message with which the recipe refuses `member add` in this variant. Default: the addition must work.',
    ),
    expect: optional(
      expectedVerdictShape,
      null,
      'The expected headline, as in `tests`. Default: the colour and the margin of the deployed lab.',
    ),
    nodes: optional(
      nodeCountShape,
      null,
      'The number of nodes in the test lab. Default: the default size of the recipe.',
    ),
    set: optional(settingTextsShape, {}, 'The settings of the test lab.'),
  },
  { suggestedKeys: { name: 'title', steps: 'stage', settings: 'set' } },
);

/** The shape of the key `variants` in `recipe.yaml`. The values of their settings are left as strings. */
export const variantsShape = transformShape(
  mapShape(nameShape, variantShape, 'variants by name', { max: 20 }),
  (entries) => entries.map(([name, { set, ...variant }]): HealthyVariant => ({ ...variant, name, settings: set })),
);
