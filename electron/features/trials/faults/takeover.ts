import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { listed, plural } from '../../../../shared/text/sentences.ts';
import { instability, missingAfterRepair } from '../checks/stable.ts';
import { commandsStep } from '../../../core/recipes/commands.ts';
import { ownerOf } from '../../../core/recipes/series.ts';
import type { Task } from '../../../core/steps/step.ts';
import type { Actions } from './actions.ts';
import { labLinks, sidesOf } from '../../../../shared/links/reach.ts';
import { toTheEnd } from '../changes.ts';
import { writesWork } from '../checks/writes-work.ts';
import type { Attempt } from '../run-trial.ts';
import { usableNodes, writtenIn } from '../trial-lab.ts';
import type { Trial } from '../trial.ts';
import type { Stage } from '../stage.ts';
import type { Disks } from './disks.ts';

/** In ms: until a cluster has chosen another leader, and until all servers are back after the faults. */
const limits = { election: 60_000, settle: 120_000 } as const;

/** The nodes with a client that run and are connected, in groups that reach each other, the largest first. */
export function sidesIn({ record }: Trial, view: LabView): readonly (readonly string[])[] {
  const nodes = usableNodes(view).filter((node) => record.clients.includes(node));
  return sidesOf(labLinks(view), nodes).toSorted((a, b) => b.length - a.length);
}

/**
 * Does what an operator would do about the leader: replaces a lost one, and makes the old one follow when it is back.
 */
export class Takeover {
  constructor(
    private readonly stage: Stage,
    private readonly trial: Trial,
    private readonly actions: Actions,
    private readonly disks: Disks,
  ) {}

  /**
   * Ends all faults, and makes all servers follow one leader, as a `TrialPlan.undo`. It needs nothing but the record.
   */
  async undo(attempt: Attempt): Promise<boolean> {
    const { stage, trial } = this;
    if (!trial.record.hasBegun) return true;
    const areHealed = await attempt('Not all disks were healed', () => this.disks.heal());
    await attempt('A server did not start', () => this.startServers());
    const hasEnded = await attempt('Not all faults were ended', async () => {
      await stage.work('end', 'End all faults', (_task, onCommand) => trial.faults.end(onCommand));
      await this.disks.replaceWiped();
    });
    await attempt('The lab has not recovered', async () => {
      const why = await this.settle();
      if (why !== null) throw new LabError('step/timeout', why);
    });
    await attempt('Not all servers follow one leader', async () => {
      await this.#clearRivals();
      await this.reunite();
    });
    return hasEnded && areHealed;
  }

  /** Reaching the limit is a result, not an error. @throws LabError of the promotion */
  async failover(title: string): Promise<void> {
    const { stage, trial } = this;
    const { byHand } = trial.lab.canary;
    if (byHand === undefined) return stage.work('failover', title, (task) => this.#awaitWrites(task));
    const heirs = await stage.work('failover', title, (task) => this.#heirs(task));
    const view = await stage.look();
    // A promotion also compares with a leader that is disconnected, to which its own client has gone on writing.
    const isCut = view.nodes.some(({ name, cut }) => cut === true && name === trial.leaderIn(view));
    for (const node of heirs) {
      try {
        const asked = { action: byHand.promote, node };
        return await (isCut ? this.actions.run(asked) : this.actions.runAsItIs(asked));
      } catch (error) {
        // A standby can have received more than it shows. The promotion of another one is refused then.
        if (node === heirs.at(-1) || !(error instanceof LabError) || error.code !== 'input/invalid') throw error;
      }
    }
  }

  /**
   * Starts the servers that a promotion has stopped, or a fault has killed. To be called before nodes are started,
   * whose servers start by themselves.
   */
  async startServers(): Promise<void> {
    const { record, lab } = this.trial;
    const touched = record.leaders.length > 1 ? record.clients : record.broken;
    if (touched.length === 0 || lab.canary.startServer === undefined) return;
    const view = await this.stage.look();
    const runs = (node: string) => view.nodes.some(({ name, state }) => name === node && state === 'running');
    const chains = (writtenIn(this.trial.lab, view)?.replicas ?? [])
      .filter(({ node, kind }) => kind === 'stopped' && touched.includes(node) && runs(node))
      .flatMap(({ node }) => lab.canary.startServer?.(node) ?? [])
      .map((command) => [command]);
    if (chains.length > 0) await this.stage.run([commandsStep('servers', 'Start the stopped servers', chains)]);
  }

  /**
   * Waits until all servers respond, and agree on a leader unless a person has to choose.
   * @returns what is missing at the limit, or null
   */
  settle(): Promise<string | null> {
    const { stage, trial } = this;
    const { database, byHand } = trial.lab.canary;
    const unmet = (view: LabView) => {
      const silent = trial.record.clients.flatMap((node) => missingAfterRepair(view, database, node) ?? [])[0];
      if (silent !== undefined) return silent;
      if (byHand === undefined) return instability(view, database, null);
      return trial.leadersIn(view).length === 0 ? 'No server accepts writes.' : null;
    };
    return stage.work('settle', 'Wait until all servers are back', async (task) => {
      await stage.look();
      return stage.waitFor(task, limits.settle, unmet);
    });
  }

  /**
   * Makes every server follow the one that was promoted last.
   * @throws LabError of an action, also if the user's data is at stake
   */
  async reunite(): Promise<void> {
    const { stage, trial } = this;
    const { byHand } = trial.lab.canary;
    const done = new Set<string>();
    while (byHand !== undefined) {
      const view = await stage.look();
      const keeper = trial.leaderIn(view);
      if (keeper === null) return;
      const rivals = trial.leadersIn(view).filter((node) => node !== keeper);
      const strays = (writtenIn(trial.lab, view)?.replicas ?? []).flatMap(({ node, answers, leads, sync }) =>
        trial.record.leaders.length > 1 && answers && leads === false && sync?.node !== keeper ? [node] : [],
      );
      const node = [...rivals, ...strays].find((one) => !done.has(one) && trial.record.clients.includes(one));
      if (node === undefined) return;
      done.add(node);
      const leads = rivals.includes(node);
      await this.actions.run(byHand.follow(node, keeper, leads), { nodes: leads ? rivals : [node], keeper });
    }
  }

  /**
   * A repair can save the data of the side that loses in a file, which should not have the clients' rows. Those that
   * stay are removed later.
   */
  async #clearRivals(): Promise<void> {
    const { stage, trial } = this;
    const view = await stage.look();
    const keeper = trial.leaderIn(view);
    const rivals = trial.leadersIn(view).filter((node) => node !== keeper && trial.isTied(node));
    if (keeper !== null && rivals.length > 0) await trial.rows.removeOn(toTheEnd, rivals, 0);
  }

  /**
   * The standbys of the largest side, those with most rows first. None if the leader is there, and no other side is as
   * large.
   */
  async #heirs(task: Task): Promise<readonly string[]> {
    const { stage, trial } = this;
    const view = await stage.look();
    const leader = trial.leaderIn(view) ?? '';
    const sides = sidesIn(trial, view);
    const own = sides.find((side) => side.includes(leader)) ?? [];
    const other = sides.find((side) => side !== own) ?? [];
    if (own.length > other.length) {
      task.note(`${leader} still leads`);
      return [];
    }
    const standbys = (writtenIn(trial.lab, view)?.replicas ?? []).filter(
      ({ answers, leads }) => answers && leads === false,
    );
    const candidates = trial.clients.onNodes.filter(
      ({ node }) => other.includes(node) && standbys.some((one) => one.node === node),
    );
    const counted = candidates.map(async ({ node, server }) => {
      const rows = await server.ask((connection) => connection.list()).catch(ifSilent);
      const own = [...(rows ?? [])].filter(([series]) => ownerOf(series) === trial.record.id);
      return { node, count: own.reduce((sum, [, numbers]) => sum + numbers.size, 0) };
    });
    const heirs = (await Promise.all(counted)).toSorted((a, b) => b.count - a.count).map(({ node }) => node);
    const [best] = heirs;
    task.note(best === undefined ? 'no standby can take over' : `no standby there has more rows than ${best}`);
    return heirs;
  }

  async #awaitWrites(task: Task): Promise<void> {
    const { stage, trial } = this;
    const since = Date.now();
    const [nodes = []] = sidesIn(trial, await stage.look());
    const clients = trial.clients.onNodes.filter(({ node }) => nodes.includes(node));
    const limit = stage.limit(limits.election);
    const writing = () =>
      clients.filter(({ history }) => writesWork(history, since, Date.now())).map(({ node }) => node);
    let able: readonly string[] = [];
    await trial.clients.changes.within(task, limit, () => {
      task.changed();
      return (able = writing()).length > 0;
    });
    const can = `${listed(able)} can write`;
    task.note(
      able.length > 0
        ? can
        : `no write within ${limit / 1000} s on ${nodes.length} ${plural(nodes.length, 'node', 'nodes')}`,
    );
  }
}

function ifSilent(error: unknown): null {
  if (error instanceof LabError) return null;
  throw error;
}
