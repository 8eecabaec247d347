import { nodeActions } from '../../../../shared/model/node-action.ts';
import { optional, required, section } from '../../../lib/files/shape/section.ts';
import { listOf, mapOf, mapped, refined, shortOrLong, type Shape } from '../../../lib/files/shape/shape.ts';
import { line, oneOf, script, truth } from '../../../lib/files/shape/values.ts';
import type { Move, Trouble } from '../../recipes/troubles/trouble.ts';
import { expectation, name, nodeCount, sentence, texts, title, user, values, withRoleWords } from './common-keys.ts';
import type { FileCause } from './recipe-file.ts';

const pattern = line(200);

const patterns = shortOrLong(
  mapped(pattern, (one): readonly string[] => [one]),
  texts,
);

const cause: Shape<FileCause> = section(
  'a cause',
  {
    pattern: required(
      patterns,
      'Text in the error of a client or a status script, in an `outage` or `warning`, or in a recent line of a log of that node. `*` stands for any characters. With a list, any of them. If several causes match lines that were logged together, the first cause counts.',
    ),
    sentence: required(sentence, 'What it means, and what helps if there is no `repair` or `command`.'),
    repair: optional(name, null, 'The action that repairs it, or `remove-member` for a node that has to be replaced.'),
    command: optional(line(300), null, 'A command of the product that repairs it on that node, instead of `repair`.'),
  },
  { synonyms: { match: 'pattern', message: 'sentence', fix: 'repair', action: 'repair' } },
);

/**
 * The schema of the key `causes` in `recipe.yaml`: the product's known error messages. The first entry that matches the
 * newest log line applies.
 */
export const causes = listOf(cause, 'a list of causes', { most: 60 });

const roleShape = withRoleWords('leader', 'follower', 'other', 'followers', 'all');

const writtenFaultStep = section(
  'a fault step',
  {
    on: optional(
      roleShape,
      'leader',
      'Its nodes, by their roles before the first move. `follower` and `other` are the first two followers.',
    ),
    run: optional(script, null, 'A script. The exit code 77 skips a trouble that cannot be staged in this lab.'),
    user: user('the script'),
    do: optional(name, null, 'An action, instead of `run`.'),
    with: optional(values, {}, 'Settings of that action.'),
    act: optional(oneOf(...nodeActions), null, 'What the engine does to the nodes, instead of `run`.'),
  },
  { synonyms: { command: 'run', script: 'run', action: 'do' } },
);

const faultStep = refined(writtenFaultStep, { on: 'leader', run: '' } as Move, (written, { path, found }): Move => {
  const { on, run, user: runAs, act } = written;
  if ([run, written.do, act].filter((one) => one !== null).length !== 1 && found.wasRead(path))
    found.refuse(path, ['A move has exactly one of `run`, `do` and `act`.', 'Write a move for each.']);
  if (written.do !== null) return { on, do: written.do, with: written.with };
  return act === null ? { on, run: run ?? '', user: runAs } : { on, act };
});

const faultSteps = listOf(faultStep, 'a list of moves', { least: 1, most: 12 });

const challenge = section('a challenge', {
  level: optional(oneOf('easy', 'medium'), 'easy', '`medium` if the trouble outlasts a restart of all nodes.'),
  report: optional(sentence, null, 'What a user would report. Default: what clients get.'),
  look: optional(
    sentence,
    null,
    'The first hint, which can contain `$leader`, `$follower` and `$other`. Default: the nodes that the warning names, and the log that it quotes.',
  ),
  alone: optional(
    truth,
    false,
    'Keeps it out of `hard` challenges, if one of two troubles would hide the warning of the other.',
  ),
});

const trouble = section(
  'a trouble',
  {
    title: required(title, 'What has happened, e.g. `The WAL that a standby needs was removed`.'),
    stage: required(faultSteps, 'The moves that cause it, one after the other.'),
    about: optional(roleShape, null, 'The nodes that a true warning names.'),
    says: optional(patterns, [], 'Texts in the message or the advice of that warning. `*` stands for any characters.'),
    quotes: optional(pattern, null, 'Text in the line that it quotes.'),
    harmless: optional(truth, false, 'The lab has to stay healthy instead, and have no such warning.'),
    expect: optional(expectation, null, 'The verdict in this state, as in `tests`.'),
    mend: optional(faultSteps, null, 'What a user does who reads the advice, if that is words instead of a button.'),
    loses: optional(truth, false, 'Its repair gives up writes, so the test adds `force` if the guard refuses it.'),
    leavesNoTrace: optional(
      truth,
      false,
      'Its repair restores the lab exactly, so the next case can use that lab instead of deploying a new one.',
    ),
    nodes: optional(nodeCount, null, 'The size of its lab. Default: that of the recipe.'),
    set: optional(values, {}, 'Settings of its lab.'),
    challenge: optional(challenge, null, 'Offers it as a challenge. If no trouble has this key, all are easy ones.'),
  },
  { synonyms: { name: 'title', steps: 'stage', settings: 'set', warning: 'says', repair: 'mend' } },
);

/**
 * The schema of the key `troubles` in `recipe.yaml`: the scripted faults that a recipe declares. The values of their
 * settings are still texts at this stage.
 */
export const troubles = mapped(mapOf(name, trouble, 'troubles by name', { most: 40 }), (all) =>
  all.map(([id, written]): Trouble => {
    const { about, says, quotes, mend } = written;
    const warning = {
      texts: says,
      ...(about === null ? {} : { about }),
      ...(quotes === null ? {} : { quote: quotes }),
    };
    return {
      name: id,
      title: written.title,
      nodes: written.nodes,
      settings: written.set,
      stage: written.stage,
      says: written.harmless ? null : warning,
      expect: written.expect,
      ...(mend === null ? {} : { mend }),
      ...(written.challenge === null ? {} : { challenge: written.challenge }),
      ...(written.loses ? { loses: true } : {}),
      ...(written.leavesNoTrace ? { leavesNoTrace: true } : {}),
    };
  }),
);
