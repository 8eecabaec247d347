import { LabError } from '../../../../shared/errors.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import { quoted } from '../../../../shared/verdict/remedy.ts';
import type { Operator, Step } from '../../../core/steps/step.ts';
import { procedureStep } from '../../../core/recipes/commands.ts';
import { guard, guardSteps } from '../../../core/recipes/guard/guard.ts';
import { consentTo, forceParameter } from '../../../core/recipes/losses.ts';
import type { NodeActionRequest } from '../../../core/recipes/lab.ts';
import { nodeAction } from '../../../core/recipes/recipe.ts';
import { query, asPostgres, awaitServer, dataFolder, restartServer, sql } from '../commands.ts';
import { lossOf, readCopy, readStopped } from '../copies/compare.ts';
import { postgresCopies } from '../copies/copies.ts';
import type { Copy } from '../copies/history.ts';
import { askServer } from '../copies/read-copy.ts';
import { missingStandby, status } from '../health-step.ts';
import { databaseOf, hostOf, primaryOf } from '../server-state.ts';
import { replicaOn, responds } from '../../../core/recipes/promote-by-hand.ts';
import { runningNode } from './guards.ts';
import { byCopy, byRewind, whyNoRewind } from './replace-data.ts';
import { checkLogin, provideSlot, stopStep } from './standby-steps.ts';
import { refuseCutSource } from '../../../core/recipes/across-cuts.ts';
import { hasOnlyTestRows } from '../../../core/recipes/guard/own-data.ts';
import { digestOf, hasOnlyAnalyzed, mayHaveWritten } from '../own-data.ts';
import { unloggedOnPrimary } from '../unlogged.ts';
import { apart } from '../../../core/recipes/bring-back.ts';

/** Brings an old primary back as a standby, and repairs a standby that does not replicate. */
export const rejoinAction = nodeAction({
  info: {
    id: 'rejoin',
    title: 'Make NODE a standby',
    help: 'Lets a server follow the current primary, even if it was a primary itself. An old primary that is stopped, paused or disconnected is brought back without taking writes. Refused if it has commits that the primary lacks. `pg_rewind` replaces only what has changed since the two diverged. If that is not possible, copy everything.',
    group: 'Roles',
    whichNode: 'The old primary, or a standby that does not replicate.',
    repairs: 'old primary',
    parameters: [
      {
        key: 'how',
        title: 'Data',
        help: 'Copying everything also works if the data is damaged or too old. It takes longer, and needs room for both copies.',
        type: 'choice',
        default: 'rewind',
        choices: [
          { value: 'rewind', title: 'Replace what is different (pg_rewind)' },
          { value: 'copy', title: 'Copy everything (pg_basebackup)' },
        ],
      },
      forceParameter,
    ],
    loses: 'With Force, the writes that exist only on this node. Without it, nothing.',
  },
  plan,
});

const standbySignal = `${dataFolder}/standby.signal`;

/** How an old primary that is away becomes a connected node that takes no writes. */
interface Comeback {
  readonly steps: readonly Step[];
  /** What its server is afterwards. */
  readonly kind: 'standby' | 'stopped';
}

function plan(asked: NodeActionRequest): readonly Step[] {
  const database = databaseOf(asked);
  const back = comeBack(asked, database);
  const node = back === null ? runningNode(asked) : asked.node;
  const primary = otherPrimary(database, node);
  refuseCutSource(asked.request.name, database, node, primary);
  const host = hostOf(asked, primary);
  const before = replicaOn(database, node)?.kind;
  const kind = back?.kind ?? before;
  if (kind === 'none')
    throw new LabError('input/invalid', `${node} has no copy of the database.`, {
      field: 'node',
      fix: 'Finish the lab.',
    });
  const isStopped = kind === 'stopped';
  const copies = asked.settings['how'] === 'copy';
  const settings = { how: 'copy', ...(asked.settings['force'] === true ? { force: true } : {}) };
  const byCopying = quoted(asked.request.name, { do: 'action', action: 'rejoin', node, settings });
  const { prepare, replace } = copies ? byCopy(node, host) : byRewind(node, host, { isStopped, byCopying });

  const isAway = !responds(database, node);
  const demotion = { does: 'demote', database, node } as const;
  // Commits that change no data of the user, e.g. those of a drill's clients. Any later commit changes their number.
  let harmless: string | null = null;
  // The copy when it last had nothing to lose.
  let cleared: Copy | null = null;

  async function compare(operator: Operator, copy: Copy | null, isFirst: boolean, role = kind): Promise<string> {
    const keeper = await askServer(operator, primary);
    const commits = await lossOf(operator, node, copy, keeper);
    const pair = { source: node, keeper: primary };
    const mayBeHarmless = commits !== null && isFirst && !isStopped && !(await mayHaveWritten(operator, copy, keeper));
    if (mayBeHarmless && (await hasOnlyTestRows(digestOf, operator, pair, null)) === true) harmless = commits;
    if (commits === null || commits === harmless) cleared = copy;
    else if (!isFirst && (await hasOnlyAnalyzed(operator, cleared, copy))) harmless = commits;
    const obstacle = isFirst && !copies ? await whyNoRewind(operator, copy, keeper) : null;
    const now = back !== null && role === 'standby' ? `${node} runs again, and can only be read. ` : '';
    const lost = await guard(operator, {
      changes: [
        { does: 'replace', database, source: node, keeper: primary },
        ...(isFirst && (role === 'active' || (isAway && back === null)) ? [demotion] : []),
      ],
      copies: { ...postgresCopies, lacks: () => Promise.resolve(commits === harmless ? null : commits) },
      consent: consentTo('rejoin', asked, copies || obstacle !== null ? { how: 'copy' } : {}),
      instead: (losing) =>
        isAway && losing.includes(demotion) ? null : `${now}Save them first, e.g. with \`pg_dump\` on ${node}.`,
    });
    if (obstacle !== null)
      throw new LabError('input/invalid', `pg_rewind cannot repair ${node}: ${obstacle}.`, { fix: byCopying });
    return (
      lost ??
      `${primary} has ${commits === null ? `every commit of ${node}` : `all data of ${node}, apart from rows of test clients`}.`
    );
  }

  return [
    // Its restart empties the unlogged tables.
    ...(back !== null && before === 'active'
      ? [
          procedureStep('compare-apart', `Check what only ${node} has`, async (operator) =>
            compare(operator, await askServer(operator, node), true, before),
          ),
        ]
      : []),
    ...(back !== null && isAway
      ? guardSteps(
          'unlogged',
          {
            changes: [demotion],
            copies: postgresCopies,
            consent: consentTo('rejoin', asked, copies ? { how: 'copy' } : {}),
          },
          `Check that ${node} has no unlogged tables`,
        )
      : []),
    ...(back?.steps ?? []),
    procedureStep('compare', `Check what only ${node} has`, async (operator) => {
      await checkLogin(operator, node, primary, host);
      const copy = back?.kind === 'standby' ? askServer(operator, node) : readCopy(operator, database, node);
      return compare(operator, await copy, true);
    }),
    ...prepare,
    ...(isStopped ? [] : [stopStep(`Stop the server of ${node}`, [node])]),
    // A primary accepts writes until it stops.
    ...(isStopped || kind === 'standby'
      ? []
      : [
          procedureStep('compare-again', `Check the last writes of ${node}`, async (operator) =>
            compare(operator, await readStopped(operator, node), false),
          ),
        ]),
    ...replace,
    procedureStep('slot', `Check the settings that ${node} got from ${primary}`, async (operator) => {
      const slot = await provideSlot(operator, node, primary);
      const delay = await operator.run(query(node, 'SHOW recovery_min_apply_delay'));
      return [
        ...(slot === null ? [] : [`${primary} has the slot ${slot}.`]),
        ...(delay === '0' ? [] : [`${node} applies changes ${delay} late (recovery_min_apply_delay).`]),
      ].join(' ');
    }),
    {
      kind: 'wait',
      id: 'settled',
      title: `Wait until ${node} replicates`,
      node,
      timeout: 60_000,
      unmet: (view) => {
        const seen = view.databases.find(({ id }) => id === database.id);
        return seen === undefined ? 'PostgreSQL is not observed' : missingStandby(seen, node);
      },
      script: [status(primary)],
    },
  ];
}

/**
 * The primary to follow. In a split of two it is the other one.
 * @throws LabError 'input/invalid' with field `node`
 */
export function otherPrimary(database: DatabaseView, node: string): string {
  const { leaders } = quorumOf(database);
  const [other, third] = leaders.filter((one) => one !== node);
  if (other !== undefined && third === undefined) return other;
  if (leaders.join() === node)
    throw new LabError('input/invalid', `${node} is the only primary.`, {
      field: 'node',
      fix: 'Promote a standby instead. This node then follows it.',
    });
  return primaryOf(database);
}

/**
 * Null unless the node is an old primary that is stopped, paused or disconnected. None of its commits is erased by
 * these steps.
 */
function comeBack(asked: NodeActionRequest, database: DatabaseView): Comeback | null {
  const { node } = asked;
  // The engine writes it as root, and pg_rewind writes it again as postgres.
  const away = apart(asked, [database], { file: { path: standbySignal, mode: 0o666, edit: () => '' } });
  if (away === null) return null;
  if (!away.starts && replicaOn(database, node)?.kind === 'stopped')
    return { steps: [...away.wake, away.reconnect], kind: 'stopped' };
  const hold = procedureStep('hold', `Refuse writes on ${node}`, async (operator) => {
    if (away.starts) await operator.run(awaitServer(node));
    const canAsk = away.starts || responds(database, node);
    if (!canAsk || (await operator.run(query(node, 'SELECT pg_is_in_recovery()'))) !== 't') {
      if (away.starts)
        await guard(operator, {
          changes: [{ does: 'demote', database, node }],
          copies: { ...postgresCopies, unreplicated: () => unloggedOnPrimary(operator, node) },
          consent: consentTo('rejoin', asked),
        });
      await operator.run(asPostgres(node, 'touch', standbySignal));
      await operator.run(restartServer(node));
    }
    // A source from its earlier life would send it a timeline with which it could not start again.
    await operator.run(sql(node, 'ALTER SYSTEM RESET primary_conninfo', 'SELECT pg_reload_conf()'));
    return `${node} can only be read.`;
  });
  return { steps: [...away.wake, hold, away.reconnect], kind: 'standby' };
}
