import type { LogicalFlow } from '../../../../shared/network/network.ts';

/**
 * Reads the output of `ovn-sbctl lflow-list`, e.g. `Datapath: "ls0" (f3217ed9-…)  Pipeline: ingress` and then
 * `  table=12(ls_out_apply_port_sec), priority=0    , match=(1), action=(output;)`.
 */
export function readLogicalFlows(output: string): readonly LogicalFlow[] {
  let pipeline: LogicalFlow['pipeline'] = 'ingress';
  // The match of an ACL can have several lines.
  return output.split(/\n(?= {2}table=|Datapath: )/).flatMap((entry) => {
    if (entry.startsWith('Datapath: ')) pipeline = entry.trimEnd().endsWith('egress') ? 'egress' : 'ingress';
    const [, table, stage, priority, match, actions] =
      /^ {2}table=(\d+) *\((\w+) *\), priority=(\d+) *, match=\((.*?)\), action=\((.*)\)\s*$/s.exec(entry) ?? [];
    if (stage === undefined || match === undefined || actions === undefined) return [];
    return [{ pipeline, table: Number(table), stage, priority: Number(priority), match, actions }];
  });
}
