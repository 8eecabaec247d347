import { LabError } from '../../../../shared/errors.ts';
import { listed, plural } from '../../../../shared/text/sentences.ts';
import { label } from '../../../engines/labels.ts';
import type { NodeCommand, Step } from '../../../core/steps/step.ts';
import { nodeSpec, nodesStep, placeOf } from '../../../core/recipes/lab-objects.ts';
import type { ActionRequest, NodeActionRequest } from '../../../core/recipes/lab.ts';
import type { Versions } from '../../../core/recipes/versions.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { commandsStep, on } from '../../../core/recipes/commands.ts';
import { sql } from '../commands.ts';
import type { Dialect } from '../dialect.ts';
import { lxdNode } from '../nodes.ts';
import { serving } from '../members.ts';
import { undoneBy } from './facts.ts';
import { startAgain, stopDaemon } from './daemon.ts';

/** The daemon logs this while other members have an older version (lxd/daemon.go, LXD 5.0, Incus 6.0 and 7.0). */
const waits = 'Wait for other cluster nodes to upgrade their versions';

/** An upgrade replaces the container of a member by one with the next version and the same data. */
export function versionsOf(dialect: Dialect): Versions {
  const outdated =
    dialect.kind === 'incus'
      ? 'Incus calls members with the older version Blocked'
      : 'LXD 5.0 should call members with the older version Blocked, but does not because of a bug';
  return {
    product: dialect.title,
    ...(dialect.kind === 'incus' ? { previous: '6.0', current: '7.0' } : { previous: '5.0.2', current: '5.0.2+git' }),
    other: { is: 'current', image: `${dialect.kind}-next` },
    help: `Replaces the container by one with the next version and keeps the data. The member then waits until all others are upgraded, and serves no requests until then. ${outdated}.`,
    older: ({ found, upgraded = [] }) => found.nodes.map(({ node }) => node).filter((node) => !upgraded.includes(node)),
    steps: (lab, older) => [
      ...upgrade(dialect, lab),
      ...(older.every((one) => one === lab.node) ? [servingStep(lab)] : []),
    ],
  };
}

/** The last member lets all others go on. Those that are stopped were left out by force. */
function servingStep({ found, node }: NodeActionRequest): Step {
  const running = found.nodes.filter((one) => one.state === 'running' || one.node === node).map((one) => one.node);
  const unmet = (view: LabView) => {
    const waiting = running.filter((one) => !serving(view).includes(one));
    return waiting.length === 0
      ? null
      : `${listed(waiting)} ${plural(waiting.length, 'serves', 'serve')} no requests yet`;
  };
  return {
    kind: 'wait',
    id: 'serving',
    title: 'Wait until all members serve requests',
    timeout: 180_000,
    unmet,
    script: [],
  };
}

function upgrade(dialect: Dialect, lab: NodeActionRequest): readonly Step[] {
  const { node } = lab;
  const { request, nextImage, found, view, subnets } = lab;
  if (nextImage === undefined) throw new LabError('internal', `There is no next image of ${dialect.title}.`);
  refuseWithoutData(lab, node);
  const isDone = lab.upgraded?.includes(node) === true;
  if (lab.again !== true && lab.settings.force !== true) refuseWithoutOthers(lab, node);
  const kind = { ...lxdNode(request, nextImage), takesOver: true };
  const place = placeOf(node, subnets);
  const others = found.nodes.length - 1;
  const answering = serving(view);
  // The node itself, unless its daemon is already down, e.g. after an interrupted upgrade.
  const witness = answering.includes(node) ? node : answering[0];
  const runs = found.nodes.some((one) => one.node === node && one.state === 'running');
  const next = [
    nodesStep(request, [place], kind),
    commandsStep(
      'begun',
      others === 0 ? `Wait until ${node} responds` : `Wait until ${node} responds, or waits for the others`,
      [[answersOrWaits(dialect, node)]],
      { timeout: 90_000 },
    ),
  ];
  if (isDone) return next;
  return [
    {
      kind: 'image',
      id: 'image',
      title: `Prepare the image with the next version of ${dialect.title}`,
      timeout: 1_800_000,
      image: `${dialect.kind}-next`,
      tag: nextImage,
      vm: request.vm,
    },
    // When the last member is upgraded, no other responds, because they wait for it.
    ...(witness === undefined
      ? []
      : [
          commandsStep(
            'versions',
            'Show the version of each member',
            [[sql(dialect, witness, 'global', 'SELECT name, schema, api_extensions FROM nodes')]],
            { timeout: 20_000 },
          ),
        ]),
    ...(runs
      ? [
          commandsStep('stop', `Stop the daemon of ${node}, which hands over its roles`, [stopDaemon(dialect, node)], {
            ...undoneBy(startAgain(dialect, node)),
          }),
        ]
      : []),
    {
      kind: 'remove-nodes',
      id: 'container',
      title: `Remove the container of ${node} and keep its data`,
      timeout: 60_000,
      nodes: [node],
      keepVolumes: true,
      again: [nodeSpec(request, place, lxdNode(request, lab.image))],
    },
    ...next,
  ];
}

/**
 * Refuses an upgrade while members do not respond, because the upgraded ones would wait for them. Members that are
 * upgraded and wait are fine.
 * @throws LabError 'input/invalid' with field `settings.force`
 */
function refuseWithoutOthers({ found, view, upgraded = [] }: ActionRequest, node: string): void {
  if (view === null) return;
  const away = found.nodes
    .map((one) => one.node)
    .filter((one) => one !== node && !upgraded.includes(one) && !serving(view).includes(one));
  if (away.length === 0) return;
  const names = listed(away);
  throw new LabError(
    'input/invalid',
    `${names} ${plural(away.length, 'does', 'do')} not respond. ${node} would wait for the upgrade of ${names} and serve no requests until then.`,
    {
      field: 'settings.force',
      fix: `Start ${names} first, or remove lost members by force. To upgrade ${node} anyway, turn on Force (\`--set force=true\`).`,
    },
  );
}

/** Prints `ready`, or the log line of a daemon that waits. */
function answersOrWaits({ admin, log }: Dialect, node: string): NodeCommand {
  const script = `until ${admin.join(' ')} waitready --timeout=1 2>/dev/null && echo ready || grep -m 1 '${waits}' ${log}; do sleep 0.2; done`;
  return on(node, 'bash', '-c', script);
}

/** Labs of older versions of Quorate have their data in the container. */
function refuseWithoutData({ found: { nodes } }: ActionRequest, node: string): void {
  const found = nodes.find((one) => one.node === node);
  if (found === undefined || found.labels[label.volumes] !== undefined) return;
  throw new LabError('input/invalid', `${node} has its data in its container, so an upgrade would delete it.`, {
    field: 'node',
    fix: 'Deploy a new lab. Its nodes have their data in volumes.',
  });
}
