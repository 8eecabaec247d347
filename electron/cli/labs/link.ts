import type { LinksChanged } from '../../../shared/model/link.ts';
import { describeLinkInput } from '../../../shared/text/link-text.ts';
import { planPartition } from '../../../shared/links/partition.ts';
import type { CallInput } from '../../../shared/rpc/rpc.ts';
import { forecastLinkFaults } from '../../../shared/verdict/link-forecast.ts';
import { requireEngine, printNote, printResult, type CliContext } from '../cli.ts';
import {
  parseLinkFault,
  parsePartitionArguments,
  parseFaultDuration,
  type LinkCommandOptions,
  type PartitionOptions,
} from '../../core/links/link-input.ts';
import { formatLinkFaults } from './link-lines.ts';
import { resolveTargetArguments } from '../nodes/find-node.ts';
import { listTargetNodes } from '../../../shared/verdict/targets.ts';
import { listDirectionsBetween } from '../../../shared/links/directions.ts';

export type { LinkCommandOptions, PartitionOptions };

/** Runs `quorate link`: breaks the links between two nodes or zones, or heals them if no fault is given. */
export async function runLinkCommand(
  cli: CliContext,
  { lab, ...ends }: { readonly lab: string; readonly from: string; readonly to: string },
  options: LinkCommandOptions,
): Promise<void> {
  const fault = parseLinkFault(options);
  const [from = [], to = []] = (
    await resolveTargetArguments(cli, lab, [ends.from, ends.to], { acceptsClients: true })
  ).map(listTargetNodes);
  const links = listDirectionsBetween(from, to, options.oneWay === true).map((pair) => ({ ...pair, ...fault }));
  const input = {
    lab,
    links: links.map((link) => ({ ...link, ...pickNetwork(options) })),
    ...parseFaultDuration(options),
    ...pickForce(options),
  };
  if (options.forecast === true) return printForecast(cli, input);
  const { links: allFaultsOfLab } = await withSidecarBuildProgress(cli, () =>
    cli.client.call('links.set', input, cli.signal),
  );
  const durationText = input.seconds === undefined ? '' : `, for ${input.seconds} s`;
  printResult(cli, 'link', { lab, links, faults: allFaultsOfLab }, () =>
    links.map((link) => `${lab} ${describeLinkInput(link)}${durationText}`),
  );
}

/**
 * Runs `quorate partition`: splits a lab's nodes into groups that cannot reach each other.
 * @param sides the groups, e.g. `node-1` and `node-2,node-3`
 */
export async function runPartitionCommand(
  cli: CliContext,
  lab: string,
  sides: readonly string[],
  options: PartitionOptions,
): Promise<void> {
  const input = {
    lab,
    partition: parsePartitionArguments(sides, options),
    ...pickNetwork(options),
    ...parseFaultDuration(options),
    ...pickForce(options),
  };
  if (options.forecast === true) return printForecast(cli, input);
  printPartitionResult(
    cli,
    lab,
    await withSidecarBuildProgress(cli, () => cli.client.call('links.partition', input, cli.signal)),
  );
}

/** Runs `quorate heal`: removes all link and disk faults of a lab. */
export async function runHealCommand(
  cli: CliContext,
  lab: string,
  options: { readonly force?: true } = {},
): Promise<void> {
  await requireEngine(cli);
  const {
    links: faults,
    disks: nodesWithHealedDisk = [],
    ...change
  } = await cli.client.call('links.heal', { lab, ...pickForce(options) }, cli.signal);
  // The JSON output has the same format as that of `quorate partition`.
  printResult(cli, 'partition', { lab, ...change, faults }, () => [
    ...nodesWithHealedDisk.map((node) => `${lab} ${node}: the disk is normal`),
    `${lab}: all links are normal`,
  ]);
}

/** Prints the title of a partition, and all link faults that the lab has afterwards. */
function printPartitionResult(cli: CliContext, lab: string, { links: faults, ...change }: LinksChanged): void {
  printResult(cli, 'partition', { lab, ...change, faults }, () => [
    `${lab}: ${change.title}`,
    ...formatLinkFaults(faults),
  ]);
}

const pickForce = ({ force }: { readonly force?: true }) => (force === undefined ? {} : { force });
const pickNetwork = ({ network }: { readonly network?: string }) => (network === undefined ? {} : { network });

/**
 * Makes a backend call that may first have to build the sidecar image (`quorate/net`), and prints the progress of that
 * build.
 */
export async function withSidecarBuildProgress<T>(cli: CliContext, call: () => Promise<T>): Promise<T> {
  await requireEngine(cli);
  let isBuilding = false;
  // The topic sends the latest line of the build's output, such as `Step 2/5 : RUN …`, or null while nothing is built.
  const unsubscribe = cli.client.subscribe('netImage', {}, (line) => {
    if (line !== null && !isBuilding) printNote(cli, 'Building the image quorate/net. This happens once.');
    if (line !== null && /^Step /i.test(line)) printNote(cli, `  ${line.slice(0, 100)}`);
    isBuilding = line !== null;
  });
  try {
    return await call();
  } finally {
    unsubscribe();
  }
}

/**
 * Prints what a change of links would do, without making the change. Invalid input is rejected as it is for a real
 * change.
 */
async function printForecast(
  cli: CliContext,
  input: CallInput<'links.set'> | CallInput<'links.partition'>,
): Promise<void> {
  const { lab } = input;
  await requireEngine(cli);
  const { title } = await cli.client.call('links.preview', input, cli.signal);
  const view = await cli.client.call('lab.inspect', { lab }, cli.signal);
  const forecast =
    'links' in input
      ? forecastLinkFaults(view, input.links)
      : forecastLinkFaults(
          view,
          planPartition(view, input.partition).links.map((link) => ({ ...link, network: input.network })),
          'partition',
        );
  printResult(cli, 'forecast', { lab, title, forecast }, () => [
    `${lab}: ${title}`,
    ...forecast.map((sentence) => `  ${sentence}.`),
    'This is a forecast. Nothing was changed.',
  ]);
}
