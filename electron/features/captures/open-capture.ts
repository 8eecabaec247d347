import { LabError } from '../../../shared/errors.ts';
import { captureLimits, type CaptureRequest } from '../../../shared/model/capture.ts';
import { includeClientNodes } from '../../engines/clients.ts';
import type { Engine, Engines } from '../../engines/engine.ts';
import { sidecarImageName, type Images } from '../../engines/images/images.ts';
import { requireEngineAbilities } from '../../engines/unsupported-features.ts';
import type { Labs } from '../../core/labs/labs.ts';
import { readLabRequest } from '../../core/labs/read-lab-request.ts';
import { deferred } from '../../lib/deferred.ts';
import { withFallback, withTimeout } from '../../lib/with-timeout.ts';
import type { Recipe } from '../../core/recipes/recipe.ts';
import { Capture } from './capture.ts';
import { CaptureLabPoller } from './capture-lab-poller.ts';
import { selectCapturePoints, type CapturePoint } from './capture-points.ts';
import { createSwitchTapSource } from './taps/switch-source.ts';
import { PacketTap, type TapSource } from './taps/tap.ts';
import { buildTcpdumpCommand, createTcpdumpSource } from './taps/tcpdump.ts';
import { findLabRecipe, type Catalogue } from '../../core/recipes/catalogue.ts';

export interface CaptureDependencies {
  readonly engine: Pick<Engines, 'getForLab'>;
  readonly labs: Pick<Labs, 'requireResources'>;
  readonly images: Pick<Images, 'ensure'>;
  readonly recipes: Catalogue<Pick<Recipe, 'listKnownPorts' | 'version'>>;
  /** The interval between two polls of the lab. Default: 1000. */
  readonly pollIntervalMs?: number;
}

export interface CaptureStartOptions {
  /** Cancels only the start, not the running capture. */
  readonly signal: AbortSignal;
  /** Receives the output of the capture image's build, if it has to be built. */
  readonly onProgress?: (line: string) => void;
  /** Receives a note when a node is left out, or disappears while others remain. */
  readonly onNote: (text: string) => void;
}

/**
 * Starts a packet capture in a lab, with one tap (a stream of packets) for each network interface. Resolves when all
 * taps listen. If the start fails, nothing is left running.
 */
export type OpenCapture = (lab: string, request: CaptureRequest, options: CaptureStartOptions) => Promise<Capture>;

/** The time that tcpdump gets to start listening. tcpdump is killed after the requested duration plus this time. */
const startTimeoutSeconds = 120;

/**
 * Starts a packet capture, see {@link OpenCapture}.
 * @throws LabError 'input/*' | 'node/not-running' | 'command/*' | 'image/*' | 'engine/*' | 'cancelled'
 */
export async function openCapture(
  deps: CaptureDependencies,
  ...[lab, request, options]: Parameters<OpenCapture>
): Promise<Capture> {
  const findResources = async () => includeClientNodes(await deps.labs.requireResources(lab));
  const resources = await findResources();
  const { points, notes } = selectCapturePoints(lab, resources, request);
  const labRequest = readLabRequest(lab, resources);
  const ports = findLabRecipe(deps.recipes, labRequest, resources)?.listKnownPorts?.(labRequest) ?? [];
  const openSource = await createSourceOpener(await deps.engine.getForLab(lab), deps, request, options);
  // Each tap calls `wake` when it has new packets or has ended. That ends the current call of `waitForTaps` below.
  let wake = () => {};
  const tapResults = await Promise.allSettled(
    points.map(
      async (point) =>
        new PacketTap({ node: point.node, network: point.network }, await openSource(point), () => wake()),
    ),
  );
  const taps = tapResults.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
  try {
    for (const result of tapResults) if (result.status === 'rejected') throw result.reason;
    await waitUntilListening(taps, options.signal);
  } catch (error) {
    await Promise.allSettled(taps.map((tap) => tap.stop()));
    throw error;
  }
  for (const note of notes) options.onNote(note);
  const poller = new CaptureLabPoller(
    { labName: lab, listResources: findResources, points, intervalMs: deps.pollIntervalMs ?? 1000 },
    resources,
  );
  const waitForTaps = async (timeoutMs: number) => {
    const woken = deferred();
    wake = () => woken.resolve();
    await withFallback(woken.promise, timeoutMs, undefined);
  };
  return new Capture({
    request,
    facts: { findNodeByAddress: poller.findNodeByAddress, ports },
    taps,
    poller,
    waitForTaps,
    onNote: options.onNote,
  });
}

/**
 * Returns a function that starts capturing on one interface: with tcpdump in a sidecar, or at the virtual switch on
 * engines without sidecars.
 */
async function createSourceOpener(
  engine: Engine,
  { images }: CaptureDependencies,
  { filter = '', seconds = captureLimits.seconds.default }: CaptureRequest,
  { onProgress = () => {}, signal }: CaptureStartOptions,
): Promise<(point: CapturePoint) => Promise<TapSource>> {
  if (engine.traits.hasSidecars !== true)
    return async ({ node, engineNetworkName }) => {
      const stream = await engine.networks.tap?.(engineNetworkName, node);
      if (stream === undefined) throw createUnsupportedError();
      if (filter.trim() === '') return createSwitchTapSource(stream);
      stream.destroy();
      throw createNoFiltersError();
    };
  await requireEngineAbilities(engine, ['capture']);
  const image = await images.ensure(sidecarImageName, onProgress, signal, engine);
  return ({ foundNode: node, engineNetworkName }) => {
    // The command finds the interface by its MAC address. If that is `unknown`, the command fails with a message that
    // says so.
    const command = buildTcpdumpCommand(
      node.macs?.[engineNetworkName] ?? 'unknown',
      Math.ceil(seconds) + startTimeoutSeconds,
      filter,
    );
    // Aborting would kill the sidecar. A tap is stopped gracefully instead, so that tcpdump reports how many packets it
    // dropped.
    const neverAborted = new AbortController().signal;
    return engine.sidecars
      .run({ node, purpose: 'capture', image, command, needs: ['net-raw'] }, neverAborted)
      .then(createTcpdumpSource);
  };
}

const createUnsupportedError = () =>
  new LabError('input/invalid', 'Quorate cannot capture packets where this lab runs.', {
    field: 'lab',
    fix: 'Deploy the lab on Docker, on Podman, on an Incus cluster or with `--on vm`.',
  });

const createNoFiltersError = () =>
  new LabError('input/invalid', 'Virtual machines are captured at their switch, which has no filters.', {
    field: 'filter',
    fix: 'Capture without one, and filter the packets with Wireshark or `tcpdump -r`.',
  });

async function waitUntilListening(taps: readonly PacketTap[], signal: AbortSignal): Promise<void> {
  const createTimeoutError = () =>
    new LabError('command/timeout', `tcpdump did not listen within ${startTimeoutSeconds} s.`);
  const requireListening = async (tap: PacketTap) => {
    if (!(await tap.whenListening)) throw createStartError(tap);
  };
  await withTimeout(Promise.all(taps.map(requireListening)), startTimeoutSeconds * 1000, createTimeoutError, {
    signal,
  });
}

/**
 * Turns the output of a tcpdump that failed to start into an error. An error about the interface begins like
 * `tcpdump: eth0: ` or `tcpdump: Couldn't `. Any other error of tcpdump at this stage is about the filter.
 */
function createStartError({ errorOutput, point }: PacketTap): LabError {
  const isFilterError = errorOutput.startsWith('tcpdump: ') && !/^tcpdump: (\S+: |Couldn't )/.test(errorOutput);
  if (!isFilterError)
    return new LabError('command/failed', `Cannot capture on ${point.node}.`, { detail: errorOutput });
  const fix = 'Filters are those of `man pcap-filter`, e.g. `tcp port 22` or `not arp`.';
  return new LabError('input/invalid', errorOutput, { field: 'filter', fix });
}
