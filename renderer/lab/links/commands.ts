import type { Partition } from '../../../shared/model/link.ts';
import type { CallInput } from '../../../shared/rpc/rpc.ts';
import { formatShellLine } from '../../../shared/text/shell-line.ts';
import { expandLinkDirections, type LinkFaultRequest, type LinkFaultScope } from './link-form.ts';

const durationField = ({ seconds }: Pick<LinkFaultScope, 'seconds'>) => (seconds === null ? {} : { seconds });

/** Builds the input of the RPC call that sets or repairs a link's fault. */
export function buildLinkCallInput(lab: string, request: LinkFaultRequest): CallInput<'links.set'> {
  return { lab, links: [...expandLinkDirections(request)], ...durationField(request) };
}

/** Builds the input of the RPC call that creates a partition. */
export function buildPartitionCallInput(
  lab: string,
  partition: Partition,
  scope: LinkFaultScope,
): CallInput<'links.partition'> {
  return { lab, partition, ...(scope.network === '' ? {} : { network: scope.network }), ...durationField(scope) };
}

/** Formats a command-line option with its value. Returns nothing if the value is missing, empty or 0. */
const formatOption = (name: string, value: number | string | null | undefined, unit = ''): readonly string[] =>
  value ? [`--${name}`, `${value}${unit}`] : [];

/** Formats the `quorate link` command that sets or repairs a link's fault. */
export function formatLinkCommand(lab: string, { link, isBothWays, seconds }: LinkFaultRequest): string {
  return formatShellLine([
    ...['quorate', 'link', lab, link.from, link.to],
    ...formatOption('delay', link.delayMs),
    ...formatOption('jitter', link.jitterMs),
    ...(link.loss === 100 ? ['--cut'] : formatOption('loss', link.loss)),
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
  // Groups are listed as `a,b c`. Any other shape is an option, e.g. `--isolate leader`. Only a ring names no node.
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
