import type { Partition } from '../../../shared/model/link.ts';
import type { CallInput } from '../../../shared/rpc/rpc.ts';
import { shellLine } from '../../../shared/text/shell-line.ts';
import { directionsOf, type AskedLink, type Scope } from './link-form.ts';

const durationField = ({ seconds }: Pick<Scope, 'seconds'>) => (seconds === null ? {} : { seconds });

/** Builds the input of the RPC call that sets or repairs a link's fault. */
export function linkCall(lab: string, request: AskedLink): CallInput<'links.set'> {
  return { lab, links: [...directionsOf(request)], ...durationField(request) };
}

/** Builds the input of the RPC call that creates a partition. */
export function partitionCall(lab: string, partition: Partition, scope: Scope): CallInput<'links.partition'> {
  return { lab, partition, ...(scope.network === '' ? {} : { network: scope.network }), ...durationField(scope) };
}

/** Formats a command-line option with its value. Returns nothing if the value is missing, empty or 0. */
const formatOption = (name: string, value: number | string | null | undefined, unit = ''): readonly string[] =>
  value ? [`--${name}`, `${value}${unit}`] : [];

/** Formats the `quorate link` command that sets or repairs a link's fault. */
export function linkCommand(lab: string, { link, isBothWays, seconds }: AskedLink): string {
  return shellLine([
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
export function partitionCommand(lab: string, partition: Partition, { network, seconds }: Scope): string {
  const shape =
    partition.shape === 'groups'
      ? partition.groups.map((group) => group.join(','))
      : [`--${partition.shape}`, ...(partition.shape === 'ring' ? [] : [partition.node ?? 'leader'])];
  return shellLine([
    'quorate',
    'partition',
    lab,
    ...shape,
    ...formatOption('network', network),
    ...formatOption('for', seconds, 's'),
  ]);
}

/** Formats the `quorate heal` command, which removes all link faults. */
export const healCommand = (lab: string): string => shellLine(['quorate', 'heal', lab]);
