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

/**
 * The action `rejoin`: turns a former active server into a backup of the current one, whatever the state of its node.
 * The server is kept read-only while its rows are compared, so that it never causes a split brain.
 */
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

function plan(request: NodeActionRequest): readonly Step[] {
  const { node } = request;
  const view = viewOf(request);
  const sources = databases.map((database) => ({ database, source: getOtherActiveNode(view, database, node) }));
  const servers = databases.map((database) => ({ node, database }));
  const databaseViews = databases.map((database) => databaseIn(view, database));
  const replicas = databaseViews.flatMap((database) => replicaOn(database, node) ?? []);
  if (!replicas.some((one) => returnsLeading(one) !== false || isHeld(one)))
    throw new LabError('input/invalid', `${node} was not active.`, {
      field: 'node',
      fix: 'Start it, or change its source if it does not replicate.',
    });
  const returnPlan = apart(request, databaseViews, {
    file: { path: optionsFile, mode: 0o644, edit: (text) => `${text}\n${heldOptions}\n` },
  });
  if (returnPlan === null && !view.nodes.some(({ name, state }) => name === node && state === 'running'))
    throw new LabError('node/not-running', `${node} does not run.`, { field: 'node', fix: `Start ${node}.` });
  const sourceNames = listed([...new Set(sources.map(({ source }) => source))]);
  const [nb = null, sb = null] = sources.map(({ source }) => placeFor(request, source));
  const isStopped = returnPlan?.starts !== true && !databaseViews.every((database) => responds(database, node));
  const saveSteps = sources.map(({ database, source }) => ({
    ...saveRowsStep([{ node, database }], source),
    id: `save-${database.id}`,
  }));
  return [
    ...(returnPlan?.wake ?? []),
    ...(returnPlan?.starts === true ? [respondStep(node)] : []),
    commandsStep('save-held', `Keep ${node} from starting as active`, [
      [
        { ...on(node, 'tee', '-a', optionsFile), stdin: [heldOptions] },
        ...(isStopped ? [startWithSavedOptions(node)] : []),
      ],
    ]),
    // This step has no rollback, unlike in a promotion: another server is already active, so a failure must not let
    // this one accept writes again.
    commandsStep('hold', `Refuse writes on ${node}`, [
      ...holdWritesStep(servers).chains,
      [awaitStart(node), stopNorthd(node)],
    ]),
    ...(returnPlan === null ? [] : [returnPlan.reconnect]),
    procedureStep('compare', `Check what only ${node} has`, async (operator) => {
      const lost = await guard(operator, {
        changes: sources.flatMap(({ database, source: keeper }) =>
          view.databases
            .filter(({ id }) => id === database.id)
            .map((one) => ({ does: 'replace', database: one, source: node, keeper }) as const),
        ),
        copies: oldActiveCopies,
        consent: consentTo('rejoin', request),
        instead: `${node} keeps its rows, and can only be read. Add them on ${sourceNames} first.`,
      });
      return lost ?? `${sourceNames} lacks no write of ${node}.`;
    }),
    ...(request.settings['force'] === true ? saveSteps : []),
    commandsStep(
      'follow',
      `Let ${node} replicate from ${sourceNames}`,
      [
        [
          ...sources.flatMap(({ database, source }) => [
            appctl(node, database, 'set-active-ovsdb-server', remoteOf(database, placeFor(request, source))),
            // A backup only connects to its new source when its excluded tables are set (see `buildRepointCommands`).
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
      title: `Wait until ${node} replicates from ${sourceNames}`,
      node,
      timeout: 30_000,
      unmet: (latestView) =>
        latestView.databases.flatMap((database) => {
          const missing = missingBackup(database, node);
          return missing === null ? [] : [`${database.short} on ${node}: ${missing}`];
        })[0] ?? null,
      script: statusOf(node),
    },
  ];
}

/**
 * A line for the saved options, with which both servers start read-only, as backups of a source that does not exist.
 * ovn-ctl joins the options into `PROTO:ADDR:PORT`.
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
    const unresponsive = databases.find((database) => !responds(databaseIn(view, database), node));
    return unresponsive === undefined ? null : `${unresponsive.short} on ${node} does not respond`;
  },
  script: [],
});

/**
 * Returns the only other node that is active for a database.
 * @throws LabError 'input/invalid' with field `node` if there is none or more than one
 */
function getOtherActiveNode(view: LabView, database: OvnDatabase, node: string): string {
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
