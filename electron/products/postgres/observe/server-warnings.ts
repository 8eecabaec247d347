import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { followers } from '../../../../shared/verdict/activity.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import type { Lasts } from '../../../core/observers/lasting.ts';
import { explain } from '../../../core/recipes/causes.ts';
import { replicaOn } from '../../../core/recipes/promote-by-hand.ts';
import { anyStandby } from '../commands.ts';
import type { ServerFacts } from './database-view.ts';
import { noSpace, roomAdvice, roomAdviceFor, sentenceOf } from './low-disk.ts';
import { commitsWaitFor, waitsForStandbys } from './report.ts';
import { canStart, stoppedAdvice } from './stop-causes.ts';
import { setLine, typed } from './typed.ts';
import { advise } from '../../../../shared/verdict/remedy.ts';

/**
 * Milliseconds that a problem must last: a restart, a recovery and the first confirmation of a standby take a moment.
 */
const delays = { stopped: 1000, refusal: 8000, confirmation: 1500 };

export interface WarningFacts {
  /** Name of the lab, for commands. */
  readonly lab: string;
  readonly database: DatabaseView;
  readonly servers: readonly ServerFacts[];
}

/**
 * Warnings about servers that are stopped or refuse every session, and about what the commits of the primary depend on.
 */
export function serverWarnings(facts: WarningFacts, lasts: Lasts): readonly Warning[] {
  const running = facts.servers.filter(({ node }) => node.state === 'running');
  return running.flatMap((server) =>
    [
      stopped(server, facts, lasts),
      emptied(server, facts, lasts),
      refusing(server, lasts),
      lowOnDisk(server),
      readOnlyStandby(server, facts),
      unconfirmed(server, facts, lasts),
    ].flatMap((warning) =>
      warning === null ? [] : [{ ...warning, node: server.node.name, database: facts.database.id }],
    ),
  );
}

function stopped({ node: { name }, stop }: ServerFacts, { lab, database }: WarningFacts, lasts: Lasts): Warning | null {
  const replica = replicaOn(database, name);
  if (replica?.kind !== 'stopped' || !lasts(`${name} stopped`, delays.stopped) || stop == null) return null;
  const { leaders, asking } = quorumOf(database);
  // The advice depends on whether there is a primary.
  if (asking) return null;
  const rivals = database.replicas.filter(({ node, leads }) => node !== name && leads === true).map(({ node }) => node);
  const how = canStart(stop) ? 'is stopped' : 'has failed';
  const trace = stop.quote === null && !stop.neverRan ? ' Its log names no reason, as after a kill.' : '';
  return {
    code: 'replica/stopped',
    message: `The server on ${name} ${how}.${trace}`,
    ...stoppedAdvice({ lab, replica, stop, primary: leaders[0] ?? null, rivals }),
    // Deploys and actions stop servers on purpose.
    ...(stop.neverRan || stop.quote?.text.includes('shutdown request') === true ? { unfinished: true } : {}),
  };
}

/** Without a primary, there is nothing to copy, and that has its own warning. */
function emptied(
  { node: { name }, hasLostData }: ServerFacts,
  { lab, database }: WarningFacts,
  lasts: Lasts,
): Warning | null {
  if (hasLostData !== true || quorumOf(database).leaders.length !== 1) return null;
  if (!lasts(`${name} emptied`, delays.stopped)) return null;
  return {
    code: 'replica/damaged',
    message: `The server on ${name} has lost its data.`,
    ...advise(lab, `Replace ${name}`, { do: 'replace-member', node: name }),
    // An action empties a server before it copies the primary.
    unfinished: true,
  };
}

function refusing({ node: { name }, refusal }: ServerFacts, lasts: Lasts): Warning | null {
  if (refusal === null || !lasts(`${name} refuses`, delays.refusal)) return null;
  const shuttingDown = {
    pattern: /the database system is shutting down/,
    advice: () =>
      typed(
        'It waits for its last sessions. This ends them, and starts it again',
        name,
        'systemctl restart postgresql',
      ),
  };
  return {
    code: 'replica/stopped',
    message: `The server on ${name} runs, but accepts no session of the superuser.`,
    ...explain({ node: name, text: refusal }, [
      shuttingDown,
      { pattern: noSpace, advice: () => ({ fix: roomAdviceFor(name, refusal) }) },
    ]),
  };
}

/** That of a standby is an impairment. */
function lowOnDisk({ node: { name }, answers, report, lowDisk }: ServerFacts): Warning | null {
  if (!answers || report?.recovery !== false || lowDisk == null) return null;
  const effect = lowDisk.holds === 'data' ? 'cannot grow its tables' : 'crashes when it needs another file for its log';
  return {
    code: 'replica/low-on-disk',
    message: `The primary on ${name} ${effect}: ${sentenceOf(lowDisk)}.`,
    fix: roomAdvice(name, lowDisk),
  };
}

/** If the primary has the setting too, that has a warning of its own. */
function readOnlyStandby({ node: { name }, answers, report }: ServerFacts, { servers }: WarningFacts): Warning | null {
  if (!answers || report?.recovery !== true || !report.readOnly) return null;
  if (servers.some((one) => one.answers && one.report?.recovery === false && one.report.readOnly)) return null;
  const setting = 'default_transaction_read_only';
  return {
    code: 'replica/blocked',
    message: `The standby on ${name} would refuse writes as the primary: it has ${setting} = on.`,
    ...typed('Turn it off', name, setLine(setting, 'off')),
    unfinished: true,
  };
}

/** Every standby works, so the setting asks for others or for more. */
function unconfirmed(
  { node: { name }, answers, report }: ServerFacts,
  { database }: WarningFacts,
  lasts: Lasts,
): Warning | null {
  const { replicas } = database;
  if (!answers || report?.recovery !== false || !waitsForStandbys(report)) return null;
  const direct = report.standbys.filter(({ state }) => state === 'streaming');
  const named = direct.filter(({ sync }) => sync !== 'async');
  const copies = replicas.filter(({ kind }) => kind !== 'none').length;
  const isWhole = (direct.length > 0 || copies === 1) && followers(database).length === copies - 1;
  if (!isWhole || named.length >= commitsWaitFor(report.synchronous) || !lasts('unconfirmed', delays.confirmation))
    return null;
  if (direct.length === 0)
    return {
      code: 'database/commits-wait',
      message: `Commits on ${name} wait for a standby, but the lab has none: synchronous_standby_names is '${report.synchronous}'.`,
      ...typed('Let them go on without one', name, setLine('synchronous_standby_names', "''")),
      unfinished: true,
    };
  return {
    code: 'database/commits-wait',
    message: `Commits wait although every standby replicates: synchronous_standby_names is '${report.synchronous}', and the standbys of ${name} are called ${direct.map((one) => one.name).join(', ')}.`,
    ...typed('Let any standby confirm them', name, setLine('synchronous_standby_names', `'${anyStandby}'`)),
    unfinished: true,
  };
}
