import { LabError } from '../../../../../shared/errors.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { listed } from '../../../../../shared/text/sentences.ts';
import type { Step, StepOf } from '../../../../core/steps/step.ts';
import type { NodeActionRequest } from '../../../../core/recipes/lab.ts';
import { nodeAction } from '../../../../core/recipes/recipe.ts';
import { commandsStep, on } from '../../../../core/recipes/commands.ts';
import { databases, insecure, ovnCtl, type OvnDatabase } from '../commands.ts';
import { healthStep, statusOf } from '../health-step.ts';
import { activeNodes, databaseIn, places, viewOf } from '../server-state.ts';
import { replicaOn } from '../../../../core/recipes/promote-by-hand.ts';
import { answering, chosen, databaseParameter, placeFor } from './guards.ts';
import { activeAfter, follow, saveRoles, moveNorthd, sourcesNow, stopNorthdStep } from './change.ts';
import { holdWritesStep, saveRowsStep } from './keep-rows.ts';
import { refuseCutSource } from '../../../../core/recipes/across-cuts.ts';

/** Restarts a backup as active although it has a source. ovn-ctl only passes `--active` on after `--`. */
export const startActiveAction = nodeAction({
  info: {
    id: 'start-active',
    title: 'Restart NODE with --active',
    help: 'Restarts the server with its source, but as active: it accepts writes until it is demoted. While another server is active, this causes split brain.',
    group: 'Splits',
    parameters: [databaseParameter],
    splits: true,
    loses: 'Nothing now. When the split is repaired, the writes on one of the two servers.',
  },
  plan: (asked) => restart(asked, true),
});

/** Restarts a server without its source, as an old active server comes back. */
export const restartAloneAction = nodeAction({
  info: {
    id: 'restart-alone',
    title: 'Restart NODE without --sync-from',
    help: 'Restarts the server without a source, like an old active server that comes back. While another server is active, both accept writes.',
    group: 'Splits',
    parameters: [databaseParameter],
    splits: true,
    loses: 'Nothing now. When the split is repaired, the writes on one of the two servers.',
  },
  plan: (asked) => restart(asked, false),
});

function restart(asked: NodeActionRequest, withSource: boolean): readonly Step[] {
  const { node } = asked;
  const which = chosen(asked);
  const view = answering(asked, node, which);
  const sources = sourcesNow(asked, view, node);
  return [
    commandsStep('restart', `Restart the servers of ${node}`, [
      which.map(({ id }) => {
        const source = withSource ? sources[id] : null;
        const sync = source === null ? [] : [`--db-${id}-sync-from-addr=${source.address.mgmt}`];
        const extra = source === null ? [] : ['--', '--active'];
        return on(node, ovnCtl, ...sync, ...insecure, `restart_${id}_ovsdb`, ...extra);
      }),
    ]),
    activeStep(node, which),
  ];
}

function activeStep(node: string, which: readonly OvnDatabase[]): StepOf<'wait'> {
  return {
    kind: 'wait',
    id: 'active',
    title: `Wait until ${node} is active`,
    node,
    timeout: 20_000,
    unmet: (view) => {
      const passive = which.find((database) => !activeNodes(view, database).includes(node));
      return passive === undefined ? null : `${passive.short} on ${node} is not active`;
    },
    tells: (view) => {
      const split = which.filter((database) => activeNodes(view, database).length > 1);
      return split.length === 0
        ? `${node} is active.`
        : `${listed(split.map((one) => `${one.short}: ${listed(activeNodes(view, one))}`))} take writes.`;
    },
    script: statusOf(node),
  };
}

/** Repairs a split: one server keeps its rows, and the others replicate from it. */
export const repairSplitAction = nodeAction({
  info: {
    id: 'mend',
    title: 'Keep the rows of NODE',
    help: 'Repairs a split: this node keeps its rows, and every other active server replicates from it. The warning about the split lists the rows that only one of them has.',
    group: 'Splits',
    parameters: [databaseParameter],
    loses:
      'Clients no longer see the rows that only other active servers have. They are kept in a file on those nodes.',
  },
  plan: mend,
});

function mend(asked: NodeActionRequest): readonly Step[] {
  const { node } = asked;
  const view = viewOf(asked);
  const split = chosen(asked).filter((database) => activeNodes(view, database).length > 1);
  if (split.length === 0) throw new LabError('input/invalid', 'There is no split.', { field: 'database' });
  answering(asked, node, split);
  const passive = split.find((database) => replicaOn(databaseIn(view, database), node)?.leads !== true);
  if (passive !== undefined) {
    const names = listed(activeNodes(view, passive), 'or');
    throw new LabError('input/invalid', `${node} is not active for ${passive.short}.`, {
      field: 'node',
      fix: `Keep the rows of ${names}.`,
    });
  }
  const place = placeFor(asked, node);
  const others = [...new Set(split.flatMap((database) => activeNodes(view, database)))].filter((name) => name !== node);
  const active = activeAfter(asked, view, split, place);
  const northd = active === null ? null : moveNorthd(view, active.nb, active.sb);
  const own = { ...sourcesNow(asked, view, node), ...Object.fromEntries(split.map(({ id }) => [id, null])) };
  const givenUp = split.flatMap((database) =>
    activeNodes(view, database).flatMap((other) => (other === node ? [] : [{ node: other, database }])),
  );
  for (const one of givenUp) refuseCutSource(view.name, databaseIn(view, one.database), one.node, node);
  return [
    ...stopNorthdStep(northd?.stop ?? []),
    holdWritesStep(givenUp),
    saveRowsStep(givenUp, node),
    commandsStep(
      'demote',
      `Let ${listed(others)} replicate from ${node}`,
      [
        [saveRoles(node, own, active?.nb.node === node ? active : null)],
        ...others.map((other) => {
          const which = split.filter((database) => activeNodes(view, database).includes(other));
          const sources = {
            ...sourcesNow(asked, view, other),
            ...Object.fromEntries(which.map(({ id }) => [id, place])),
          };
          return [
            ...which.flatMap((database) => follow(view, other, database, place)),
            saveRoles(other, sources, null),
          ];
        }),
      ],
      { noWayBack: { mustFinish: true } },
    ),
    ...(active === null || northd === null
      ? []
      : [commandsStep('start-northd', `Start northd on ${active.nb.node}`, [northd.start])]),
    { ...healthStep(places(mendedNodes(view, node, others), asked.subnets)), id: 'settled' },
  ];
}

/** The nodes to wait for: those in the split, and their backups. */
function mendedNodes(view: LabView, node: string, others: readonly string[]): readonly string[] {
  const following = view.nodes
    .map(({ name }) => name)
    .filter((name) => databases.every((database) => replicaOn(databaseIn(view, database), name)?.sync?.node === node));
  return [...new Set([node, ...others, ...following])];
}
