import {
  expectedVerdictShape,
  nameShape,
  nodeCountShape,
  titleShape,
  settingTextsShape,
  roleNameShape,
} from './common-keys.ts';
import type { FileTest } from './recipe-file.ts';
import { optional, required, section } from '../../../lib/files/shape/section.ts';
import type { YamlShape } from '../../../lib/files/shape/shape.ts';
import { scriptShape } from '../../../lib/files/shape/values.ts';

/** The shape of an entry of `tests`. */
export const testShape: YamlShape<FileTest> = section(
  'a test',
  {
    title: required(titleShape, 'A description of the state to test, e.g. `No replica may be promoted`.'),
    expect: required(
      expectedVerdictShape,
      'The expected headline in this state. A number means that the lab can lose that many nodes, whichever they are. `followers` means that it can lose a follower, but not the leader.',
    ),
    nodes: optional(
      nodeCountShape,
      null,
      'The number of nodes in the test lab. Default: the default size of the recipe.',
    ),
    set: optional(settingTextsShape, {}, 'The settings of the test lab.'),
    do: optional(nameShape, null, 'The id of an action that brings the lab into this state.'),
    with: optional(settingTextsShape, {}, 'Settings of that action.'),
    run: optional(scriptShape, null, 'A script that brings the lab into this state. Use it instead of `do`.'),
    on: optional(
      roleNameShape('leader', 'follower', 'followers', 'all'),
      'leader',
      'The nodes on which `run` runs. It is also the node for `do` and `repair` if they need one.',
    ),
    repair: optional(nameShape, null, 'An action that makes the lab healthy again.'),
  },
  { suggestedKeys: { name: 'title', settings: 'set', action: 'do' } },
);
