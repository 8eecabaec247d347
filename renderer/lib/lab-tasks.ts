import { formatDiskSize, sumDiskBytes } from '../../shared/text/disk-size.ts';
import { getForeignOwner } from '../../shared/model/foreign-owner.ts';
import type { LabSummary } from '../../shared/model/lab.ts';
import type { BackendClient } from '../../shared/rpc/client.ts';
import type { RequestInput } from '../../shared/model/request.ts';
import { fetchCurrentLabView } from './first-view.ts';
import type { ConfirmationQuestion } from './questions.svelte.ts';
import { RemedyRunner } from './remedies.ts';
import type { Shell } from './shell.svelte.ts';
import { words } from './words.ts';

/**
 * The operations on a whole lab that buttons and menus start, with their confirmation dialogs and the navigation that
 * follows.
 */
export class LabTasks {
  constructor(private readonly shell: Shell) {}

  /**
   * Starts a deploy, and goes to the lab's page, which shows its steps.
   * @returns the name of the lab
   * @throws LabError the errors of `lab.deploy`
   */
  async deploy(request: RequestInput): Promise<string> {
    const { lab, runId } = await this.shell.callWithRecipeApproval('lab.deploy', request);
    this.shell.followRun(lab, runId);
    this.shell.router.go({ page: 'lab', lab });
    return lab;
  }

  /**
   * Finishes an interrupted deploy.
   * @param from the follow-up action to continue with, counted from 1. Default: the first that is not done
   */
  finish(lab: string, from?: number): Promise<void> {
    return new RemedyRunner(this.shell).apply(lab, { do: 'finish', ...(from === undefined ? {} : { from }) });
  }

  /** Starts all nodes at once, and resumes those that are paused. */
  async start(lab: string): Promise<void> {
    const { shell } = this;
    const nodes = shell.stores.lab(lab)?.nodes.map(({ name }) => name) ?? [];
    // Asks for confirmation if starting the nodes would create a second primary.
    const consent = await new RemedyRunner(shell).confirmSecondPrimaryRisk(
      lab,
      { do: 'start', nodes },
      words.confirmations.startAll,
    );
    if (consent === 'no') return;
    await shell.awaitOrShowError(shell.client.call('lab.act', { lab, action: 'start' }));
  }

  /** Stops all nodes at once, after asking for confirmation. */
  async stop(lab: string): Promise<void> {
    if (!(await this.shell.questions.confirm(buildStopQuestion(lab, this.shell.stores.lab(lab))))) return;
    await this.shell.awaitOrShowError(this.shell.client.call('lab.act', { lab, action: 'stop' }));
  }

  /**
   * Destroys a lab after a confirmation that lists all its objects. Then goes to the run's page, which ends with a list
   * of what was removed.
   */
  async destroy(lab: string): Promise<void> {
    const answer = await this.shell.questions.prompt(await buildDestroyQuestion(this.shell, lab));
    if (answer === 'no') return;
    // The answer `with-option` is a yes with the dialog's checkbox checked.
    const isKeepSnapshotsChecked = answer === 'with-option';
    const request = { lab, ...(isKeepSnapshotsChecked ? { keepSnapshots: true } : {}) };
    const startedRun = await this.shell.awaitOrShowError(this.shell.client.call('lab.destroy', request));
    if (startedRun !== undefined) this.shell.router.go({ page: 'run', runId: startedRun.runId });
  }
}

function buildStopQuestion(lab: string, summary: LabSummary | undefined): ConfirmationQuestion {
  const activeNodes = (summary?.nodes ?? []).filter(({ state }) => state === 'running' || state === 'paused');
  return {
    lab,
    title: words.confirmations.stopAllQuestion(lab),
    lead: words.confirmations.stopAllLead,
    ...(activeNodes.length === 0
      ? {}
      : { affectedObjects: [[words.confirmations.nodes, activeNodes.map(({ name }) => name).join(', ')]] }),
    cancelTitle: words.common.cancel,
    confirmTitle: words.confirmations.stopAllConfirm(lab),
    isDangerous: true,
  };
}

/**
 * Builds the confirmation that lists what a destroy removes. If the lab may have snapshots, the dialog has a `checkbox`
 * that keeps them. While it is checked, its own `affectedObjects` and `note` replace the dialog's.
 */
async function buildDestroyQuestion(shell: Shell, lab: string): Promise<ConfirmationQuestion> {
  const [view, terminals, snapshotsText] = await Promise.all([
    fetchCurrentLabView(shell.client, lab),
    shell.client.call('terminal.list', { lab }).catch(() => []),
    describeSnapshots(shell.client, lab),
  ]);
  const summary = shell.stores.lab(lab);
  const foreignOwner = summary === undefined ? null : getForeignOwner(summary);
  const containerNames = formatContainerNames(lab, view?.nodes ?? summary?.nodes ?? []);
  const networks = view?.networks.map((network) => network.name) ?? [];
  const openTerminalCount = terminals.filter((terminal) => terminal.state !== 'closed').length;
  const removedObjects = [
    ...(containerNames === '' ? [] : [[words.confirmations.containers, containerNames] as const]),
    ...(networks.length > 0 ? [[words.confirmations.networks, networks.join(', ')] as const] : []),
    ...(openTerminalCount === 0
      ? []
      : [[words.confirmations.terminals, words.confirmations.openTerminals(openTerminalCount)] as const]),
  ];
  return {
    lab,
    title: words.confirmations.destroyQuestion(lab),
    lead:
      foreignOwner === null ? words.confirmations.destroyLead : words.confirmations.destroyForeignLabLead(foreignOwner),
    affectedObjects:
      snapshotsText === null ? removedObjects : [...removedObjects, [words.confirmations.snapshots, snapshotsText]],
    note: words.confirmations.imageKept,
    ...(snapshotsText === null
      ? {}
      : {
          checkbox: {
            title: words.confirmations.keepSnapshots(lab),
            affectedObjects: removedObjects,
            note: words.confirmations.snapshotsKept(snapshotsText),
          },
        }),
    cancelTitle: words.common.cancel,
    confirmTitle: words.confirmations.destroyConfirm(lab),
    isDangerous: true,
  };
}

/**
 * Formats the names of a lab's containers, e.g. `microovn-1-node-1, -node-2, -node-3`, or `''` if it has none. Nodes
 * that are gone have no container.
 */
export function formatContainerNames(lab: string, nodes: LabSummary['nodes']): string {
  return nodes
    .filter(({ state }) => state !== 'gone')
    .map(({ name }, index) => (index === 0 ? `${lab}-${name}` : `-${name}`))
    .join(', ');
}

/** How long to wait for the list of snapshots. The engine needs time to measure large volumes. */
const snapshotsTimeoutMs = 3000;

/**
 * Formats the names and total size of a lab's snapshots, or says that they are unknown. Returns null if there are none.
 */
async function describeSnapshots(client: BackendClient, lab: string): Promise<string | null> {
  const timeout = new Promise<null>((resolve) => setTimeout(() => resolve(null), snapshotsTimeoutMs));
  const listing = client.call('snapshot.list', { lab }).catch(() => null);
  const snapshots = await Promise.race([listing, timeout]);
  // If the list is not known, there may be snapshots that would be removed.
  if (snapshots === null) return words.confirmations.snapshotsUnknown;
  if (snapshots.length === 0) return null;
  return `${snapshots.map(({ name }) => name).join(', ')} (${formatDiskSize(sumDiskBytes(snapshots))})`;
}
