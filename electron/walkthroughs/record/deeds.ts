import type { LabView, NodeView } from '../../../shared/model/lab.ts';

/** What Quorate did to the nodes between two views, as its own commands. */
export function deedsBetween(before: LabView, after: LabView): readonly string[] {
  const members = ({ nodes }: LabView) => nodes.filter(({ aside, state }) => aside === undefined && state !== 'gone');
  const was = new Map(members(before).map((node) => [node.name, node]));
  const is = new Map(members(after).map((node) => [node.name, node]));
  return [
    ...[...is.values()].flatMap((node) => {
      const old = was.get(node.name);
      return old === undefined
        ? ['quorate member add $lab']
        : changes(old, node).map((verb) => `quorate ${verb} $lab ${node.name}`);
    }),
    ...[...was.keys()].filter((name) => !is.has(name)).map((name) => `quorate member remove $lab ${name}`),
  ];
}

function changes(before: NodeView, after: NodeView): readonly string[] {
  const verbs: string[] = [];
  if (before.state !== after.state) {
    if (after.state === 'stopped') verbs.push(after.ended === 'killed' ? 'kill' : 'stop');
    else if (after.state === 'paused') verbs.push('pause');
    else if (after.state === 'running') verbs.push(before.state === 'paused' ? 'resume' : 'start');
  }
  if (before.cut !== after.cut) verbs.push(after.cut ? 'cut' : 'reconnect');
  return verbs;
}
