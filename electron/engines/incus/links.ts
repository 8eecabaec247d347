import { LabError } from '../../../shared/errors.ts';
import { normaliseLinks } from '../../../shared/links/change.ts';
import type { LabLink } from '../../../shared/model/link.ts';
import { formatShellLine } from '../../../shared/text/shell-line.ts';
import { waitForAll } from '../../lib/wait-for-all.ts';
import type { FoundResources, FoundNode } from '../found-resources.ts';
import { getNodeApplyingFault, filterUnexpiredLinks, buildLinkProgram, waitForLinkProgram } from '../link-program.ts';
import {
  listLinkFaultsOfResources,
  withLinksLock,
  type EngineLinks,
  type LinkEdit,
  type LinkChangeOptions,
} from '../links.ts';
import type { NodeAccess } from '../node-access.ts';
import type { IncusApi } from './api.ts';
import { readRecordedFaults, storeRecordedFaults, type RecordedFaults } from './recorded-faults.ts';
import { createHostOfflineError } from './hosts.ts';
import { wrapWithNodeTools, type NodeTools } from './node-tools.ts';
import { listRecords } from './records.ts';

/** How long `quorate-links --end` may take. */
const endTimeoutMs = 60_000;

/**
 * A shell script that starts a program detached, so that the program outlives the script. The steps:
 * 1. Create two named pipes, and start the program in a new session with these as its stdin and output.
 * 2. Relay the program's output up to its `ready` line. Fail if that line never comes.
 * 3. The caller replies to `ready` with one line, the current time. Pass that line to the program.
 */
const detachScript = `
pipes=$(mktemp -d) && mkfifo "$pipes/in" "$pipes/out" || exit
setsid -f env -i PATH="$PATH" sh -c 'exec "$@" <"$0/in" >"$0/out" 2>&1' "$pipes" "$@" </dev/null >/dev/null 2>&1
exec 3>"$pipes/in" 4<"$pipes/out"
rm -r "$pipes"
said=$(sed '/^ready$/q' <&4)
echo "$said"
case $said in *ready) read -r now && echo "$now" >&3 ;; *) exit 1 ;; esac
`;

/** The dependencies of `ClusterLinks`. */
export interface ClusterLinksDependencies {
  readonly api: IncusApi;
  readonly tools: NodeTools;
  readonly nodes: Pick<NodeAccess, 'exec' | 'attach'>;
  readonly listResources: (lab: string) => Promise<FoundResources>;
  readonly inspectNode: (id: string) => Promise<FoundNode | null>;
}

/** A node whose faults change. In this file, a `LabLink` is one fault on a link. */
interface NodeChange {
  readonly node: FoundNode;
  /** Null if the node has no record yet. */
  readonly previousRecord: RecordedFaults | null;
  readonly newFaults: readonly LabLink[];
}

const neverAborted = new AbortController().signal;

/**
 * Implements link faults for an Incus cluster. Incus has no sidecar containers, so a node with faults runs the program
 * `quorate-links` itself. The program is one of the *tools*: the files of the sidecar image, which are copied into the
 * node. A node's *record* (`RecordedFaults`) has its faults and the tag of that image, and is stored as an Incus
 * profile.
 * The caller describes a change as `edit`, a function from the lab's current faults to the desired ones. `change` finds
 * the affected nodes, copies the tools into them, and sets their faults. If setting the faults fails, it rolls back.
 */
export class ClusterLinks implements EngineLinks {
  constructor(private readonly deps: ClusterLinksDependencies) {}

  change(lab: string, edit: LinkEdit, options: LinkChangeOptions): Promise<readonly LabLink[]> {
    return withLinksLock(lab, options.signal, async () => {
      // Plan twice: once to find the nodes that need the tools, and again after the tools are copied. Copying takes
      // seconds, which must not be deducted from the duration of a timed fault.
      const preliminaryPlan = await this.#plan(lab, edit);
      const imageForNewlyFaultedNodes = await chooseImageForNewlyFaultedNodes(preliminaryPlan, options);
      // A node that already has a record keeps the image that its tools came from.
      const getImage = ({ previousRecord }: NodeChange) => previousRecord?.netImageTag ?? imageForNewlyFaultedNodes;
      const changesOfRunningNodes = preliminaryPlan.changes.filter(({ node }) => node.state === 'running');
      await waitForAll(
        changesOfRunningNodes.map((change) => this.deps.tools.ensure(change.node, getImage(change), options.signal)),
      );
      const { resources, desiredLinks, changes } = await this.#plan(lab, edit);
      const applyAll = (getFaults: (change: NodeChange) => readonly LabLink[]) =>
        waitForAll(
          changes.map((change) =>
            this.#setFaults(
              resources,
              change.node,
              { faults: getFaults(change), netImageTag: getImage(change) },
              options,
            ),
          ),
        );
      try {
        await applyAll(({ newFaults }) => newFaults);
      } catch (error) {
        // Roll back, but report the original error even if the rollback fails too.
        await Promise.allSettled([
          applyAll(({ previousRecord }) => filterUnexpiredLinks(previousRecord?.faults ?? [])),
        ]);
        throw error;
      }
      return desiredLinks;
    });
  }

  async previewCommands(lab: string, edit: LinkEdit, image: string): Promise<readonly string[]> {
    const { resources, changes } = await this.#plan(lab, edit);
    return changes.flatMap(({ node, previousRecord, newFaults }) =>
      node.state === 'running'
        ? [formatCommand(resources, node, { faults: newFaults, netImageTag: previousRecord?.netImageTag ?? image })]
        : [],
    );
  }

  /** Calls `startOrResume` for a node, then reapplies the faults in the node's record. */
  async wakeNode(
    id: string,
    startOrResume: () => Promise<void>,
    onCommand?: LinkChangeOptions['onCommand'],
  ): Promise<void> {
    const { api, inspectNode, listResources } = this.deps;
    const [node, records] = await Promise.all([inspectNode(id), listRecords(api)]);
    if (node === null || node.state === 'running' || readRecordedFaults(node, records) === null) return startOrResume();
    await withLinksLock(node.lab, /* signal */ null, async () => {
      // Read the record again, since it may have changed before the lock was acquired.
      const record = readRecordedFaults(node, await listRecords(api));
      await startOrResume();
      const resources = await listResources(node.lab);
      const wokenNode = resources.nodes.find((candidate) => candidate.id === id);
      if (record === null || wokenNode?.state !== 'running') return;
      const remainingFaults = filterUnexpiredLinks(record.faults).filter((link) => hasBothEnds(resources, link));
      await this.deps.tools.ensure(wokenNode, record.netImageTag, neverAborted);
      await this.#setFaults(
        resources,
        wokenNode,
        { ...record, faults: remainingFaults },
        onCommand === undefined ? {} : { onCommand },
      );
    });
  }

  /**
   * Applies `edit` to the lab's current faults, and determines which nodes have to change. Each fault is applied by
   * only one of its two nodes. Faults that involve a removed node are dropped.
   * @throws LabError 'engine/unreachable'
   */
  async #plan(lab: string, edit: LinkEdit) {
    const [resources, records] = await Promise.all([this.deps.listResources(lab), listRecords(this.deps.api)]);
    const { listingErrors } = resources;
    if (listingErrors.length > 0) throw new LabError('engine/unreachable', listingErrors.join(' '));
    const currentFaults = normaliseLinks(listLinkFaultsOfResources(resources));
    const desiredLinks = normaliseLinks(edit(currentFaults)).filter((link) => hasBothEnds(resources, link));
    const faultsByNode: readonly NodeChange[] = resources.nodes.map((node) => ({
      node,
      previousRecord: readRecordedFaults(node, records),
      newFaults: desiredLinks.filter((link) => getNodeApplyingFault(link) === node.node),
    }));
    const changes = faultsByNode.filter(({ previousRecord, newFaults }) => {
      const previousUnexpiredFaults = normaliseLinks(filterUnexpiredLinks(previousRecord?.faults ?? []));
      return JSON.stringify(previousUnexpiredFaults) !== JSON.stringify(newFaults);
    });
    const unreachableNode = changes.find(({ node }) => node.state === 'unreachable')?.node;
    if (unreachableNode !== undefined) throw createHostOfflineError(unreachableNode.host ?? '', unreachableNode.node);
    // The sidecar image of a node that already has faults, or `''` if there is no such node.
    const imageInUse =
      faultsByNode.find(({ previousRecord }) => previousRecord !== null)?.previousRecord?.netImageTag ?? '';
    return { resources, desiredLinks, changes, imageInUse };
  }

  /**
   * Sets the faults of one node. If the node is not running, only its record changes. Otherwise the record is written
   * before the program starts, and cleared after it stops. That way `heal` finds every fault, even if Quorate is killed
   * in between.
   */
  async #setFaults(
    resources: FoundResources,
    node: FoundNode,
    record: RecordedFaults,
    { onCommand }: Pick<LinkChangeOptions, 'onCommand'>,
  ): Promise<void> {
    const { api } = this.deps;
    if (node.state !== 'running') return storeRecordedFaults(api, node, record);
    const endsAllFaults = record.faults.length === 0;
    const done = endsAllFaults
      ? this.#stopProgram(node, record).then(() => storeRecordedFaults(api, node, record))
      : storeRecordedFaults(api, node, record).then(() => this.#startProgram(resources, node, record));
    onCommand?.(formatCommand(resources, node, record), done);
    await done;
  }

  async #startProgram(
    resources: FoundResources,
    node: FoundNode,
    { faults, netImageTag }: RecordedFaults,
  ): Promise<void> {
    const command = [
      'sh',
      '-c',
      detachScript,
      'sh',
      ...wrapWithNodeTools(netImageTag, buildLinkProgram(faults, resources).command),
    ];
    const detachProcess = await this.deps.nodes.attach(node.id, command, { tty: false, bypassesAgent: true });
    try {
      await waitForLinkProgram(detachProcess, node.node, faults);
    } finally {
      detachProcess.endInput();
    }
  }

  async #stopProgram(node: FoundNode, { netImageTag }: RecordedFaults): Promise<void> {
    const command = wrapWithNodeTools(netImageTag, ['quorate-links', '--end']);
    const { exitCode, stderr } = await this.deps.nodes.exec(node.id, command, { timeoutMs: endTimeoutMs });
    if (exitCode !== 0)
      throw new LabError('engine/refused', `The faults of ${node.node} could not be ended.`, { detail: stderr });
  }
}

/** Checks whether both ends of a link are existing nodes. */
const hasBothEnds = ({ nodes }: FoundResources, { from, to }: LabLink): boolean =>
  [from, to].every((name) => nodes.some(({ node }) => node === name));

/** Formats the shell command with which a user would set a node's faults, or end them if there are none. */
function formatCommand(resources: FoundResources, node: FoundNode, { faults, netImageTag }: RecordedFaults): string {
  const program = faults.length === 0 ? ['quorate-links', '--end'] : buildLinkProgram(faults, resources).command;
  const detachArgs = faults.length === 0 ? [] : ['setsid', '-f'];
  return formatShellLine(['incus', 'exec', node.name, '--', ...detachArgs, ...wrapWithNodeTools(netImageTag, program)]);
}

/**
 * Returns the sidecar image for nodes that get their first fault. The caller's `ensureImage` provides it, and is only
 * called if there is such a node. The fallback is the image that another node uses.
 */
async function chooseImageForNewlyFaultedNodes(
  { changes, imageInUse }: { readonly changes: readonly NodeChange[]; readonly imageInUse: string },
  options: LinkChangeOptions,
): Promise<string> {
  const hasNewlyFaultedNode = changes.some(
    ({ previousRecord, newFaults }) => previousRecord === null && newFaults.length > 0,
  );
  return (hasNewlyFaultedNode ? await options.ensureImage?.() : undefined) ?? imageInUse;
}
