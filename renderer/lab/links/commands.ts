import type { Partition } from '../../../shared/model/link.ts';
import type { CallInput } from '../../../shared/rpc/rpc.ts';
import { formatShellLine } from '../../../shared/text/shell-line.ts';
import { expandLinkDirections, type LinkFaultRequest, type LinkFaultScope } from './link-form.ts';

const buildDurationField = ({ seconds }: Pick<LinkFaultScope, 'seconds'>) => (seconds === null ? {} : { seconds });

/** Builds the input of the RPC call that sets or repairs a link's fault. */
export function buildLinkCallInput(lab: string, request: LinkFaultRequest): CallInput<'links.set'> {
  return { lab, links: [...expandLinkDirections(request)], ...buildDurationField(request) };
}

/** Builds the input of the RPC call that creates a partition. */
export function buildPartitionCallInput(
  lab: string,
  partition: Partition,
  scope: LinkFaultScope,
): CallInput<'links.partition'> {
  const namesNetwork = scope.network !== '';
  return { lab, partition, ...(namesNetwork ? { network: scope.network } : {}), ...buildDurationField(scope) };
}

/** Formats a command-line option with its value. Returns nothing if the value is missing, empty or 0. */
const formatOption = (name: string, value: number | string | null | undefined, unit = ''): readonly string[] =>
  value ? [`--${name}`, `${value}${unit}`] : [];

/** Formats the `quorate link` command that sets or repairs a link's fault. */
export function formatLinkCommand(lab: string, { link, isBothWays, seconds }: LinkFaultRequest): string {
  const isCut = link.loss === 100;
  return formatShellLine([
    ...['quorate', 'link', lab, link.from, link.to],
    ...formatOption('delay', link.delayMs),
    ...formatOption('jitter', link.jitterMs),
    ...(isCut ? ['--cut'] : formatOption('loss', link.loss)),
    ...formatOption('rate', link.rateKbit, 'kbit'),
    ...formatOption('port', link.port),
    ...(isBothWays ? [] : ['--one-way']),
    ...formatOption('network', link.network),
    ...formatOption('for', seconds, 's'),
  ]);
}

/** Formats the `quorate partition` command that creates a partition. */
export function formatPartitionCommand(
  lab: string,
  partition: Partition,
  { network, seconds }: LinkFaultScope,
): string {
  // Groups are written as `a,b c`. Every other shape is an option, followed by its node unless it is a ring, e.g.
  // `--isolate leader`.
  const shapeArguments =
    partition.shape === 'groups'
      ? partition.groups.map((group) => group.join(','))
      : [`--${partition.shape}`, ...(partition.shape === 'ring' ? [] : [partition.node ?? 'leader'])];
  return formatShellLine([
    'quorate',
    'partition',
    lab,
    ...shapeArguments,
    ...formatOption('network', network),
    ...formatOption('for', seconds, 's'),
  ]);
}

/** Formats the `quorate heal` command, which removes all link faults. */
export const formatHealCommand = (lab: string): string => formatShellLine(['quorate', 'heal', lab]);
