import { nameShape, sentenceShape, titleShape } from './common-keys.ts';
import { actionEffects } from './recipe-file.ts';
import { settingDeclarationsShape } from './settings.ts';
import { optional, required, section } from '../../../lib/files/shape/section.ts';
import { strictLineShape, enumShape, booleanShape } from '../../../lib/files/shape/values.ts';
import { stepListShape } from './step-keys.ts';

/** The shape of an entry of `actions`. */
export const actionShape = section(
  'an action',
  {
    title: required(titleShape, 'The title of the action in menus.'),
    on: required(enumShape('lab', 'node'), 'Whether the user starts it on the whole lab or on one node.'),
    steps: required(
      stepListShape(1),
      'The steps of the action. With `on: lab`, a step with `on: node` runs on one working member.',
    ),
    help: optional(sentenceShape, '', 'One or two sentences that explain the action.'),
    group: optional(strictLineShape(24), 'Cluster', 'The heading under which menus list the action.'),
    whichNode: optional(sentenceShape, null, 'Tells the user which node to choose, e.g. `The replica to promote.`'),
    settings: optional(
      settingDeclarationsShape,
      [],
      'The values that the action asks the user for. Its steps get them as variables.',
    ),
    needs: optional(
      nameShape,
      null,
      'The id of a database that the action needs. Menus omit the action while that database has no quorum or no primary.',
    ),
    loses: optional(
      sentenceShape,
      null,
      'Describes the data that the action erases. Quorate shows this text, and asks for confirmation before it runs the action.',
    ),
    repairs: optional(
      enumShape('server', 'old primary', 'quorum'),
      null,
      'The problem for which Quorate offers this action as the repair. `server`: a stopped server. `old primary`: a former primary, which must follow `$leader` afterwards; a node that was down stays disconnected while the steps run. `quorum`: a lost quorum; the action lets its node form the cluster again, and is offered for the node with the highest `index`.',
    ),
    effect: optional(
      enumShape(...actionEffects),
      null,
      'What the action does to the replicas: it makes its node the primary (`promotes node`), lets the product choose a new primary (`promotes any`), erases the replica on its node (`replaces node`), or lets a failover manager end a split brain (`ends split`). Quorate first checks that no write is lost. Without this key, it assumes that the action may promote any follower.',
    ),
    onlyReads: optional(
      booleanShape,
      false,
      'Whether the action changes nothing. If so, it can run even while links are cut.',
    ),
  },
  { suggestedKeys: { name: 'title', description: 'help', parameters: 'settings' } },
);
