import { LabError } from '../../../../shared/errors.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import { actionRemedy, quoted } from '../../../../shared/verdict/remedy.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import type { Operator, Step } from '../../../core/steps/step.ts';
import { positionText } from '../observe/wal-position.ts';
import { procedureStep } from '../../../core/recipes/commands.ts';
import type { Change } from '../../../core/recipes/guard/changes.ts';
import type { Copies } from '../../../core/recipes/guard/copies.ts';
import { guard } from '../../../core/recipes/guard/guard.ts';
import { consentTo } from '../../../core/recipes/losses.ts';
import type { ActionRequest } from '../../../core/recipes/lab.ts';
import { asPostgres, rewindTo, startServer, stopServer } from '../commands.ts';
import { lossOf, readCopy, readStopped } from '../copies/compare.ts';
import { endsBefore, forkOf, timelineOf, type Copy } from '../copies/history.ts';
import { caughtUp, postgresCopies } from '../copies/copies.ts';
import { askServer } from '../copies/read-copy.ts';
import { hostOf } from '../server-state.ts';
import { replicaOn, responds } from '../../../core/recipes/promote-by-hand.ts';
import { checkLogin, provideSlot } from './standby-steps.ts';

/** Who takes part in a promotion. */
export interface Promotion {
  readonly asked: ActionRequest;
  readonly database: DatabaseView;
  readonly node: string;
  /** Primaries that respond. They are stopped. */
  readonly old: readonly string[];
  /** Standbys that respond. */
  readonly standbys: readonly string[];
  /** Those of both that can reach the new primary, and will follow it. */
  readonly following: readonly string[];
  /** Nodes beyond a partition. They are left as they are. */
  readonly far: readonly string[];
  /**
   * Those of them with a standby that has lost its primary, too. They are only compared, because one may be the better
   * choice.
   */
  readonly farStandbys: readonly string[];
  /** Running nodes with data whose server does not respond. */
  readonly silent: readonly string[];
  /** Those of them on which a primary runs. It could wake up, so it is killed. */
  readonly hung: readonly string[];
  /** Paused nodes with a primary. They are killed as a whole, since nothing runs in them. */
  readonly paused: readonly string[];
  /** The primaries that lose their role, also those that are down. */
  readonly demoted: readonly string[];
}

/** Before anything is stopped: compares the standby with every copy that can be read. */
export function compareStep(promotion: Promotion): Step {
  const { asked, database, node, old, standbys, following, silent, farStandbys, demoted } = promotion;
  const sources = [...old, ...standbys, ...farStandbys, ...silent];
  const changes = [
    ...sources.map((source): Change => ({ does: 'replace', database, source, keeper: node })),
    ...demoted.map((one): Change => ({ does: 'demote', database, node: one })),
  ];
  const receives = old.length > 0 && replicaOn(database, node)?.sync?.connected === true;
  return procedureStep('compare', `Check that ${node} has every write`, async (operator) => {
    const read = new Map<string, Copy | null>();
    const skipped: string[] = [];
    const lacks: Copies['lacks'] = async (_operator, { source }) => {
      const copy = await readCopy(operator, database, source);
      read.set(source, copy);
      // While clients write, another standby can be ahead for a moment, too.
      const isOnItsWay = old.includes(source) || (receives && standbys.includes(source));
      const own = await caughtUp(operator, node, isOnItsWay ? copy : null);
      if (!silent.includes(source) || !isLeftBehind(copy, own)) return lossOf(operator, source, copy, own);
      skipped.push(source);
      return null;
    };
    const lost = await guard(operator, {
      changes,
      copies: { ...postgresCopies, lacks },
      consent: consentTo('promote', asked),
      instead: (losing) =>
        instead(
          promotion,
          losing.flatMap((one) => (one.does === 'replace' ? (read.get(one.source) ?? []) : [])),
        ),
    });
    if (old.length > 0) await refuseReadOnly(operator, asked, node);
    for (const other of old.filter((one) => following.includes(one)))
      await checkLogin(operator, other, node, hostOf(asked, node));
    const compared = sources.filter((other) => !skipped.includes(other));
    const { end } = await askServer(operator, node);
    const has = `${node} is at ${positionText(end)}${compared.length === 0 ? '' : `, and lacks no commit of ${listed(compared)}`}.`;
    return `${lost ?? has}${skipped.length === 0 ? '' : ` Not compared, and not erased: ${listed(skipped)}.`}`;
  });
}

/** @throws LabError 'input/invalid' if a working primary would be stopped for one that accepts no writes */
async function refuseReadOnly(operator: Operator, asked: ActionRequest, node: string): Promise<void> {
  const setting = 'default_transaction_read_only';
  const query = `SELECT setting FROM pg_settings WHERE name = '${setting}' AND source = 'configuration file'`;
  const { force, howToForce } = consentTo('promote', asked);
  if (force || (await operator.run(asPostgres(node, 'psql', '-XAtc', query))) !== 'on') return;
  throw new LabError('input/invalid', `${node} has ${setting} = on, so it would refuse writes as the primary.`, {
    fix: `Turn it off there first. To promote it as it is: ${howToForce}`,
  });
}

/** What cannot be read, or was left behind by an earlier promotion, stays where it is. */
const isLeftBehind = (copy: Copy | null, own: Copy): boolean => copy === null || timelineOf(copy) < timelineOf(own);

/** How to keep the writes of the copies that are ahead. */
function instead({ asked, database, node, hung }: Promotion, ahead: readonly Copy[]): string | null {
  const command = (action: string, on: string) => `${quoted(asked.request.name, actionRemedy(action, on))}.`;
  const reach = ({ end }: Copy) => end ?? 0n;
  const [best] = ahead.toSorted((a, b) => Number(b.isPrimary) - Number(a.isPrimary) || Number(reach(b) - reach(a)));
  if (best === undefined) return null;
  if (hung.includes(best.node))
    return `Bring back the server of ${best.node}: ${quoted(asked.request.name, { do: 'restart', nodes: [best.node] })}.`;
  if (!responds(database, best.node))
    return `Bring back the server of ${best.node}: ${command('start-server', best.node)}`;
  return best.isPrimary
    ? `${best.node} stays the primary. Let ${node} replicate from it first.`
    : `Promote ${best.node} instead: ${command('promote', best.node)}`;
}

/** The primary has accepted writes until it stopped. Only now are the positions final. */
export function compareAgainStep({ asked, database, node, old, hung }: Promotion): Step {
  const ended = [...old, ...hung];
  const lacks: Copies['lacks'] = async (operator, { source }) => {
    const copy = await readStopped(operator, source);
    const own = await caughtUp(operator, node, copy);
    return hung.includes(source) && isLeftBehind(copy, own) ? null : lossOf(operator, source, copy, own);
  };
  return procedureStep('compare-again', `Check that ${node} has the last writes`, async (operator) => {
    const lost = await guard(operator, {
      changes: ended.map((source) => ({ does: 'replace', database, source, keeper: node })),
      copies: { lacks },
      consent: consentTo('promote', asked),
      instead: `Let ${node} replicate from ${listed(ended)} first.`,
    });
    return lost ?? `${node} has everything until the ${hung.length === 0 ? 'shutdown' : 'end'} of ${listed(ended)}.`;
  });
}

/** After the promotion: removes what would keep the others from following. */
export function unblockStep({ asked, database, node, standbys, following }: Promotion): Step {
  return procedureStep('unblock', `Check that ${listed(following)} can follow`, async (operator) => {
    const done: string[] = [];
    for (const other of following) {
      const slot = await provideSlot(operator, other, node);
      if (slot !== null) done.push(`${other} has its slot ${slot}.`);
      if (!standbys.includes(other)) continue;
      const copy = await askServer(operator, other);
      const own = await askServer(operator, node);
      const fork = forkOf(copy, own);
      if (fork !== null && endsBefore(copy, fork)) continue;
      await guard(operator, {
        changes: [{ does: 'replace', database, source: other, keeper: node }],
        copies: { lacks: () => lossOf(operator, other, copy, own) },
        consent: consentTo('rejoin', { ...asked, node: other }),
        instead: `${node} is the primary now. Save them first.`,
      });
      for (const command of [stopServer(other), rewindTo(other, hostOf(asked, node)), startServer(other)])
        await operator.run(command);
      done.push(`${other} was ahead of ${node}, and was rewound.`);
    }
    return done.join(' ');
  });
}
