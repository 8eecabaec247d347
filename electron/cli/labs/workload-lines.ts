import {
  listTraffic,
  type TrafficResult,
  type UplinkView,
  type WorkloadsView,
} from '../../../shared/model/workloads.ts';
import { formatTable } from '../cli.ts';

/** Formats a lab's instances, its gateways and the results of its traffic. Each table follows an empty line. */
export function formatWorkloads(workloads: WorkloadsView | undefined): string[] {
  if (workloads === undefined) return [];
  const { instances, uplink } = workloads;
  const instanceRows = instances.map((one) => [one.name, one.node, one.state, one.address ?? '', one.network ?? '']);
  return [
    ...formatSection(['INSTANCE', 'NODE', 'STATE', 'ADDRESS', 'NETWORK'], instanceRows),
    ...(uplink === null ? [] : formatUplink(uplink)),
    ...formatTraffic(workloads),
  ];
}

const formatSection = (header: string[], rows: readonly string[][]): string[] =>
  rows.length === 0 ? [] : ['', ...formatTable([header, ...rows])];

function formatUplink({ name, subnet, host, gateways }: UplinkView): string[] {
  const rows = gateways.map((one) => [one.network, one.address ?? '', one.node ?? 'no node', one.standby.join(', ')]);
  return [
    '',
    `Uplink ${name} (${subnet}), with the host ${host.node} at ${host.address}`,
    ...formatSection(['GATEWAY OF', 'ADDRESS', 'ACTIVE ON', 'STANDBY, IN ORDER'], rows).slice(1),
  ];
}

/** One row for each sender keeps the table short, because the number of paths can grow with the square of theirs. */
function formatTraffic(workloads: WorkloadsView): string[] {
  const titles: Readonly<Record<TrafficResult['state'], string>> = {
    arrives: 'ARRIVES AT',
    fails: 'FAILS TO',
    filtered: 'FILTERED TO',
  };
  const columns = (['arrives', 'fails', 'filtered'] as const)
    .map((state) => ({ title: titles[state], results: listTraffic(workloads, state) }))
    .filter(({ results }) => results.length > 0);
  const rows = workloads.instances
    .filter(({ name }) => columns.some(({ results }) => results.some(({ from }) => from === name)))
    .map(({ name }) => [
      name,
      ...columns.map(({ results }) => results.flatMap(({ from, to }) => (from === name ? to : [])).join(', ')),
    ]);
  return formatSection(['TRAFFIC FROM', ...columns.map(({ title }) => title)], rows);
}
