import { LabError } from '../../../../../shared/errors.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { listed } from '../../../../../shared/text/sentences.ts';
import { returnsLeading } from '../../../../../shared/verdict/second-primary.ts';
import { refuseCutSource } from '../../../../core/recipes/across-cuts.ts';
import { apart } from '../../../../core/recipes/bring-back.ts';
import { commandsStep, on, procedureStep } from '../../../../core/recipes/commands.ts';
import { guard } from '../../../../core/recipes/guard/guard.ts';
import { consentTo, forceParameter } from '../../../../core/recipes/losses.ts';
import { replicaOn, responds } from '../../../../core/recipes/promote-by-hand.ts';
import type { NodeActionRequest } from '../../../../core/recipes/lab.ts';
import { nodeAction } from '../../../../core/recipes/recipe.ts';
import type { Step } from '../../../../core/steps/step.ts';
import { isHeld, nowhere } from '../../observe/sync/held.ts';
import {
  appctl,
  awaitStart,
  databases,
  optionsFile,
  remoteOf,
  startWithSavedOptions,
  stopNorthd,
} from '../commands.ts';
import type { OvnDatabase } from '../commands.ts';
import { missingBackup, statusOf } from '../health-step.ts';
import { activeNodes, databaseIn, viewOf } from '../server-state.ts';
import { saveRoles } from './change.ts';
import { placeFor } from './guards.ts';
import { holdWritesStep, saveRowsStep } from './keep-rows.ts';
import { oldActiveCopies } from './later-rows.ts';

/** Brings an old active server back as a backup, from any state of its node. */
export const rejoinAction = nodeAction({
  info: {
    id: 'rejoin',
    title: 'Make NODE a backup',
    help: 'Lets an old active server replicate from the current one, also if its node is stopped, paused or disconnected. It takes no writes meanwhile. Refused if it has rows that the active server lacks.',
    group: 'Roles',
    whichNode: 'The node that was active.',
    repairs: 'old primary',
    parameters: [forceParameter],
    loses: 'With Force, the rows that only this node has. They are kept in a file on it.',
  },
  plan,
});

function plan(asked: NodeActionRequest): readonly Step[] {
  const { node } = asked;
  const view = viewOf(asked);
  const sources = databases.map((database) => ({ database, source: sourceOf(view, database, node) }));
  const servers = databases.map((database) => ({ node, database }));
  const seen = databases.map((database) => databaseIn(view, database));
  const replicas = seen.flatMap((database) => replicaOn(database, node) ?? []);
  if (!replicas.some((one) => returnsLeading(one) !== false || isHeld(one)))
    throw new LabError('input/invalid', `${node} was not active.`, {
      field: 'node',
      fix: 'Start it, or change its source if it does not replicate.',
    });
  const away = apart(asked, seen, {
    file: { path: optionsFile, mode: 0o644, edit: (text) => `${text}\n${heldOptions}\n` },
  });
  if (away === null && !view.nodes.some(({ name, state }) => name === node && state === 'running'))
    throw new LabError('node/not-running', `${node} does not run.`, { field: 'node', fix: `Start ${node}.` });
  const from = listed([...new Set(sources.map(({ source }) => source))]);
  const [nb = null, sb = null] = sources.map(({ source }) => placeFor(asked, source));
  const isStopped = away?.starts !== true && !seen.every((database) => responds(database, node));
  const saveSteps = sources.map(({ database, source }) => ({
    ...saveRowsStep([{ node, database }], source),
    id: `save-${database.id}`,
  }));
  return [
    ...(away?.wake ?? []),
    ...(away?.starts === true ? [respondStep(node)] : []),
    commandsStep('save-held', `Keep ${node} from starting as active`, [
      [
        { ...on(node, 'tee', '-a', optionsFile), stdin: [heldOptions] },
        ...(isStopped ? [startWithSavedOptions(node)] : []),
      ],
    ]),
    // Unlike in a promotion, another server is active already, so a failure must not let this one take writes again.
    commandsStep('hold', `Refuse writes on ${node}`, [
      ...holdWritesStep(servers).chains,
      [awaitStart(node), stopNorthd(node)],
    ]),
    ...(away === null ? [] : [away.reconnect]),
    procedureStep('compare', `Check what only ${node} has`, async (operator) => {
      const lost = await guard(operator, {
        changes: sources.flatMap(({ database, source: keeper }) =>
          view.databases
            .filter(({ id }) => id === database.id)
            .map((one) => ({ does: 'replace', database: one, source: node, keeper }) as const),
        ),
        copies: oldActiveCopies,
        consent: consentTo('rejoin', asked),
        instead: `${node} keeps its rows, and can only be read. Add them on ${from} first.`,
      });
      return lost ?? `${from} lacks no write of ${node}.`;
    }),
    ...(asked.settings['force'] === true ? saveSteps : []),
    commandsStep(
      'follow',
      `Let ${node} replicate from ${from}`,
      [
        [
          ...sources.flatMap(({ database, source }) => [
            appctl(node, database, 'set-active-ovsdb-server', remoteOf(database, placeFor(asked, source))),
            // See `repoint`.
            appctl(node, database, 'set-sync-exclude-tables', ''),
          ]),
          saveRoles(node, { nb, sb }, null),
        ],
      ],
      { noWayBack: { mustFinish: true } },
    ),
    {
      kind: 'wait',
      id: 'settled',
      title: `Wait until ${node} replicates from ${from}`,
      node,
      timeout: 30_000,
      unmet: (now) =>
        now.databases.flatMap((database) => {
          const missing = missingBackup(database, node);
          return missing === null ? [] : [`${database.short} on ${node}: ${missing}`];
        })[0] ?? null,
      script: statusOf(node),
    },
  ];
}

/**
 * A line for the saved options, with which both servers start as backups of a source that does not exist. ovn-ctl joins
 * `PROTO:ADDR:PORT`.
 */
const heldOptions = `OVN_CTL_OPTS="${databases
  .flatMap(({ id }) => [
    `--db-${id}-sync-from-proto=unix`,
    `--db-${id}-sync-from-addr=${nowhere}`,
    `--db-${id}-create-insecure-remote=yes`,
  ])
  .join(' ')}"`;

const respondStep = (node: string): Step => ({
  kind: 'wait',
  id: 'responds',
  title: `Wait until the servers of ${node} respond`,
  node,
  timeout: 30_000,
  unmet: (view) => {
    const silent = databases.find((database) => !responds(databaseIn(view, database), node));
    return silent === undefined ? null : `${silent.short} on ${node} does not respond`;
  },
  script: [],
});

/** The one other active server. @throws LabError 'input/invalid' with field `node` */
function sourceOf(view: LabView, database: OvnDatabase, node: string): string {
  const [source, another] = activeNodes(view, database).filter((one) => one !== node);
  const refuse = (why: string, fix: string) =>
    new LabError('input/invalid', `${node} cannot become a backup, because ${why} for ${database.short}.`, {
      field: 'node',
      fix,
    });
  if (source === undefined) throw refuse('no other server is active', `Promote a backup for ${database.short} first.`);
  if (another !== undefined) throw refuse(`both ${source} and ${another} are active`, 'Repair the split first.');
  refuseCutSource(view.name, databaseIn(view, database), node, source);
  return source;
}
