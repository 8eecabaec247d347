import type { LinksChanged } from '../../../shared/model/link.ts';
import { linkWords } from '../../../shared/text/link-words.ts';
import { planPartition } from '../../../shared/links/partition.ts';
import type { CallInput } from '../../../shared/rpc/rpc.ts';
import { linkForecast } from '../../../shared/verdict/link-forecast.ts';
import { needEngine, note, print, type Cli } from '../cli.ts';
import {
  readFault,
  readPartition,
  readSeconds,
  type LinkOptions,
  type PartitionOptions,
} from '../../core/links/link-input.ts';
import { linkLines } from './link-lines.ts';
import { namedNodes } from '../nodes/find-node.ts';

export type { LinkOptions, PartitionOptions };

/** Runs `quorate link`: impairs the link between two nodes, or repairs it if no fault is given. */
export async function link(
  cli: Cli,
  { lab, ...ends }: { readonly lab: string; readonly from: string; readonly to: string },
  options: LinkOptions,
): Promise<void> {
  const fault = readFault(options);
  const [from = '', to = ''] = await namedNodes(cli, lab, [ends.from, ends.to]);
  const reverseDirection = options.oneWay === true ? [] : [{ from: to, to: from }];
  const links = [{ from, to }, ...reverseDirection].map((pair) => ({ ...pair, ...fault }));
  const input = {
    lab,
    links: links.map((one) => ({ ...one, ...pickNetwork(options) })),
    ...readSeconds(options),
    ...pickForce(options),
  };
  if (options.forecast === true) return printForecast(cli, input);
  const { links: faults } = await showingBuild(cli, () => cli.client.call('links.set', input, cli.signal));
  const durationText = input.seconds === undefined ? '' : `, for ${input.seconds} s`;
  print(cli, 'link', { lab, links, faults }, () => links.map((one) => `${lab} ${linkWords(one)}${durationText}`));
}

/**
 * Runs `quorate partition`: splits a lab's nodes into groups that cannot reach each other.
 * @param sides the groups, e.g. `node-1` and `node-2,node-3`
 */
export async function partition(
  cli: Cli,
  lab: string,
  sides: readonly string[],
  options: PartitionOptions,
): Promise<void> {
  const input = {
    lab,
    partition: readPartition(sides, options),
    ...pickNetwork(options),
    ...readSeconds(options),
    ...pickForce(options),
  };
  if (options.forecast === true) return printForecast(cli, input);
  printChange(cli, lab, await showingBuild(cli, () => cli.client.call('links.partition', input, cli.signal)));
}

/** Runs `quorate heal`: removes all link and disk faults of a lab. */
export async function heal(cli: Cli, lab: string, options: { readonly force?: true } = {}): Promise<void> {
  await needEngine(cli);
  const {
    links: faults,
    disks = [],
    ...change
  } = await cli.client.call('links.heal', { lab, ...pickForce(options) }, cli.signal);
  print(cli, 'partition', { lab, ...change, faults }, () => [
    ...disks.map((node) => `${lab} ${node}: the disk is normal`),
    `${lab}: all links are normal`,
  ]);
}

function printChange(cli: Cli, lab: string, { links: faults, ...change }: LinksChanged): void {
  print(cli, 'partition', { lab, ...change, faults }, () => [`${lab}: ${change.title}`, ...linkLines(faults)]);
}

const pickForce = ({ force }: { readonly force?: true }) => (force === undefined ? {} : { force });
const pickNetwork = ({ network }: { readonly network?: string }) => (network === undefined ? {} : { network });

/**
 * Makes a backend call that may first have to build the sidecar image (`quorate/net`), and prints the progress of that
 * build.
 */
export async function showingBuild<T>(cli: Cli, call: () => Promise<T>): Promise<T> {
  await needEngine(cli);
  let isBuilding = false;
  const unsubscribe = cli.client.subscribe('netImage', {}, (line) => {
    if (line !== null && !isBuilding) note(cli, 'Building the image quorate/net. This happens once.');
    if (line !== null && /^Step /i.test(line)) note(cli, `  ${line.slice(0, 100)}`);
    isBuilding = line !== null;
  });
  try {
    return await call();
  } finally {
    unsubscribe();
  }
}

/** Prints what a change of links would do, without making it. It rejects the same input as the change itself. */
async function printForecast(cli: Cli, input: CallInput<'links.set'> | CallInput<'links.partition'>): Promise<void> {
  const { lab } = input;
  await needEngine(cli);
  const { title } = await cli.client.call('links.preview', input, cli.signal);
  const view = await cli.client.call('lab.inspect', { lab }, cli.signal);
  const forecast =
    'links' in input
      ? linkForecast(view, input.links)
      : linkForecast(
          view,
          planPartition(view, input.partition).links.map((link) => ({ ...link, network: input.network })),
          'partition',
        );
  print(cli, 'forecast', { lab, title, forecast }, () => [
    `${lab}: ${title}`,
    ...forecast.map((sentence) => `  ${sentence}.`),
    'This is a forecast. Nothing was changed.',
  ]);
}
