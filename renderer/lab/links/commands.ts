import type { Partition } from '../../../shared/model/link.ts';
import type { CallInput } from '../../../shared/rpc/rpc.ts';
import { shellLine } from '../../../shared/text/shell-line.ts';
import { directionsOf, type AskedLink, type Scope } from './link-form.ts';

const timeOf = ({ seconds }: Pick<Scope, 'seconds'>) => (seconds === null ? {} : { seconds });

/** The input of the call that sets or repairs a link. */
export function linkCall(lab: string, asked: AskedLink): CallInput<'links.set'> {
  return { lab, links: [...directionsOf(asked)], ...timeOf(asked) };
}

/** The input of the call that makes a partition. */
export function partitionCall(lab: string, partition: Partition, scope: Scope): CallInput<'links.partition'> {
  return { lab, partition, ...(scope.network === '' ? {} : { network: scope.network }), ...timeOf(scope) };
}

/** An option with its value. Nothing if it has none, or 0. */
const option = (name: string, value: number | string | null | undefined, unit = ''): readonly string[] =>
  value ? [`--${name}`, `${value}${unit}`] : [];

/** The command that sets or repairs a link. */
export function linkCommand(lab: string, { link, isBothWays, seconds }: AskedLink): string {
  return shellLine([
    ...['quorate', 'link', lab, link.from, link.to],
    ...option('delay', link.delayMs),
    ...option('jitter', link.jitterMs),
    ...(link.loss === 100 ? ['--cut'] : option('loss', link.loss)),
    ...option('rate', link.rateKbit, 'kbit'),
    ...option('port', link.port),
    ...(isBothWays ? [] : ['--one-way']),
    ...option('network', link.network),
    ...option('for', seconds, 's'),
  ]);
}

/** The command that makes a partition. */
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
    ...option('network', network),
    ...option('for', seconds, 's'),
  ]);
}

/** The command that ends all faults of links. */
export const healCommand = (lab: string): string => shellLine(['quorate', 'heal', lab]);
