import type { DatabaseView } from '../../../../shared/model/database.ts';
import { tallyOf } from '../../../../shared/verdict/quorum.ts';
import { nodeTimers } from '../../../lib/node-timers.ts';
import { addressOn } from '../../../engines/nodes/addresses.ts';
import type { Lasts } from '../../observers/lasting.ts';
import { Leaderless } from '../../observers/leaderless.ts';
import type { NodeSources, WatchedNode } from '../../observers/node-sources.ts';
import { observeWith } from '../../observers/life-cycle.ts';
import type { ObservedLab, Watch } from '../../observers/observed-lab.ts';
import type { Observations, ObserveContext, Observer } from '../../observers/observer.ts';
import { observedBy } from '../../observers/poll-nodes.ts';
import { mainDatabase, type FileDatabase, type RecipeFile } from '../format/recipe-file.ts';
import { logsOf } from '../logs.ts';
import { forms } from '../plans/nodes.ts';
import { network } from '../run-script.ts';
import { askStatus, type StatusFailure } from './ask-status.ts';
import { databaseView, type NodeReport } from './database-view.ts';
import { bestLine, Diagnosis, type Symptom } from './diagnose.ts';
import { withManagers } from './managers.ts';
import { markMayVote } from './may-vote.ts';
import { ServiceLooks } from '../../recipes/service-looks.ts';
import { Lag } from './lag.ts';
import { StatusSource } from './status-source.ts';
import { markUnheard } from './unheard.ts';
import { databaseWarnings, nodeWarnings } from './warnings.ts';
import { probeWith } from './probe.ts';
import { StatusShell } from './status-shell.ts';

/**
 * Milliseconds that a change of roles waits for the answers of the other nodes. With their old ones, a handover would
 * look like a split.
 */
const roundLimit = 300;

/** Observes a lab by running the status scripts of its recipe in each node. */
export const observeStatus = (file: RecipeFile): ((context: ObserveContext) => Observer) =>
  observeWith((lab) => new StatusWatch(file, lab), {
    probesPeers: file.needs.some(({ need }) => need === 'net-admin'),
  });

class StatusWatch implements Watch {
  readonly #databases;
  readonly #probed;
  readonly #looks: ServiceLooks;
  readonly #diagnosis: Diagnosis;
  #nodes: string | null = null;
  #endRound: (() => void) | null = null;

  constructor(
    private readonly file: RecipeFile,
    private readonly lab: ObservedLab,
  ) {
    this.#databases = file.databases.map((database) => ({
      database,
      sources: lab.sources((_options, node) => this.#open(database, node)),
      leaderless: new Leaderless(),
      lag: new Lag(),
    }));
    this.#looks = lab.add(new ServiceLooks(lab, logsOf(file)));
    this.#diagnosis = new Diagnosis(lab.request.name, file);
    this.#probed = probeWith(file, lab, ({ node, quote }) =>
      this.#diagnosis.advice({ ...this.#symptom(mainDatabase(file), node), error: quote }),
    );
  }

  /** Where a person promotes, plans depend on who is behind, also in a process that has only just begun to watch. */
  get settled(): boolean {
    return !this.#databases.some(
      ({ database, lag }) => database.kind === 'primary' && database.promotedBy === null && lag.isOpen,
    );
  }

  get waiting(): boolean {
    return this.#databases.some(({ lag }) => lag.isOpen);
  }

  follow(nodes: readonly WatchedNode[]): void {
    const before = this.#nodes;
    this.#nodes = JSON.stringify([nodes, this.lab.links.all]);
    if (before !== null && before !== this.#nodes) for (const source of this.#sources()) source.wake();
  }

  close(): void {
    this.#endRound?.();
  }

  current(lasts: Lasts): Observations {
    const { file, lab } = this;
    const reported = this.#databases.map(({ database, sources, leaderless, lag }) => {
      const reports = sources.nodes.map((node) => this.#report(database, node, sources));
      const told = markMayVote(databaseView(file, database, reports), reports, lasts);
      const view = markUnheard(lag.mark(told), lasts);
      for (const node of lag.open) sources.of(node)?.askOnceMore();
      return { database, leaderless, reports, view };
    });
    const seen = reported.map((one) => {
      const { database, leaderless, reports } = one;
      const plain = withManagers(one, reported);
      leaderless.see(database.leaderless || tallyOf(plain).leaders.length > 0, lab.now());
      const { since } = leaderless;
      const { database: view, warnings } = this.#probed(since === null ? plain : { ...plain, leaderlessSince: since });
      const symptom = (node: string) => this.#symptom(database, node);
      const facts = { lab: lab.request.name, file, view, reports, diagnosis: this.#diagnosis, symptom };
      return { database, view, reports, warnings: [...databaseWarnings(facts, lasts), ...warnings] };
    });
    const names = this.#databases[0]?.sources.nodes.map(({ name }) => name) ?? [];
    const reportsOf = (node: string) => seen.flatMap(({ reports }) => reports.filter(({ name }) => name === node));
    const isUnmarked = (node: string) =>
      reportsOf(node).findLast(({ isMarked }) => isMarked !== null)?.isMarked === false;
    const unfinished = new Set(forms(lab.request) ? names.filter(isUnmarked) : []);
    const servicesOn = (node: string) =>
      seen.flatMap(({ database, view }) =>
        view.replicas.some((one) => one.node === node && one.answers && one.kind !== 'none')
          ? [database.service ?? database.id]
          : [],
      );
    // An upgrade brings all databases to one version. Without one, they may be different products.
    const versioned = seen.filter(({ database }) => file.upgrade !== null || database === mainDatabase(file));
    return {
      databases: seen.map(({ view }) => view),
      services: new Map(names.map((node) => [node, [...new Set(servicesOn(node))]])),
      versions: new Map(
        names.map((node) => [
          node,
          Object.fromEntries(
            versioned.map(({ database, reports }) => [
              database.service ?? database.id,
              reports.find(({ name, answers }) => name === node && answers)?.report?.version,
            ]),
          ),
        ]),
      ),
      answers: new Map(names.map((node) => [node, answersOf(reportsOf(node))])),
      otherMembers: seen.flatMap(({ view }) => unlistedMembers(view)),
      unfinished,
      warnings: [...nodeWarnings(lab.request.name, unfinished), ...seen.flatMap(({ warnings }) => warnings)],
    };
  }

  #report(database: FileDatabase, node: WatchedNode, sources: NodeSources<StatusSource>): NodeReport {
    const { name } = node;
    const source = sources.of(name);
    const runs = node.state === 'running';
    const look = this.#looks.known(name);
    const { service } = database;
    return {
      ...node,
      address: addressOn(this.lab.nodes.named(name), network.role) ?? '',
      answers: runs && source?.answers === true,
      asking: sources.asking(name),
      lastAnswerAt: source?.lastAnswerAt ?? null,
      report: source?.status ?? null,
      failure: runs ? this.#withRefusal(source?.failure ?? null) : null,
      logged: bestLine({ node: name, service, look, fineAt: source?.fineAt ?? null }),
      isCrashing: look?.services.get(service ?? '')?.isCrashing === true,
      isMarked: source?.isMarked ?? null,
      hasWorked: source?.hasWorked === true && source.isMarked !== false,
    };
  }

  #withRefusal(failure: StatusFailure | null): StatusFailure | null {
    const isKnown = this.#diagnosis.causeOf(failure?.error ?? '') !== undefined;
    return failure !== null && failure.isLate !== true && isKnown ? { ...failure, isRefusal: true } : failure;
  }

  #symptom({ id, service }: FileDatabase, node: string): Symptom {
    const source = this.#databases.find(({ database }) => database.id === id)?.sources.of(node);
    return { node, service, look: this.#looks.want(node), fineAt: source?.fineAt ?? null };
  }

  #sources(): readonly StatusSource[] {
    return this.#databases.flatMap(({ sources }) => sources.all);
  }

  #open(database: FileDatabase, { id, name }: WatchedNode): StatusSource {
    const { lab } = this;
    const timeoutFactor = lab.nodes.named(name)?.timeoutFactor ?? 1;
    const shell = new StatusShell(lab.engine, id, database);
    const source: StatusSource = new StatusSource({
      now: lab.now,
      ask: () => askStatus(shell, timeoutFactor),
      onClose: () => shell.close(),
      turn: () => Math.max(0, lab.nodes.names.indexOf(name)) / Math.max(1, lab.nodes.names.length),
      onAnswer: (news) => this.#answered(source, news),
    });
    return source;
  }

  #answered(source: StatusSource, news: 'roles' | 'details' | null): void {
    const publish = () => {
      this.#endRound?.();
      this.#endRound = null;
      this.lab.changed();
    };
    if (news === 'roles' && this.#endRound === null) {
      this.#endRound = nodeTimers.after(roundLimit, publish);
      for (const other of this.#sources()) if (other !== source) other.wake();
    }
    if (this.#endRound !== null) {
      if (!this.#sources().some(({ isBusy }) => isBusy)) publish();
    } else if (news === null) this.lab.confirmed();
    else publish();
  }
}

/** The nodes that may be members although the list of voters does not name them. */
function unlistedMembers({ replicas, traits }: DatabaseView): readonly string[] {
  // A group without a leader may only list those that are in it now, and a silent node may be a server that is only
  // known by its id.
  const hasNameless = replicas.some(({ servers }) => servers.some(({ node }) => node === null));
  return replicas
    .filter(
      ({ kind, answers }) => kind === 'joining' || (kind !== 'none' && traits.leaderless) || (hasNameless && !answers),
    )
    .map(({ node }) => node);
}

/** A node responds if any of its status scripts does. */
function answersOf(reports: readonly NodeReport[]) {
  const times = reports.flatMap(({ lastAnswerAt }) => lastAnswerAt ?? []);
  const answers = reports.some((one) => one.answers);
  return observedBy('status script', {
    answers,
    asking: !answers && reports.some(({ asking }) => asking),
    lastAnswerAt: times.length === 0 ? null : Math.max(...times),
  });
}
