import type { LabEvent } from '../../../shared/model/event.ts';
import type { LabView } from '../../../shared/model/lab.ts';

/** The events of a lab in the last quarter of an hour, newest last. */
export function record(view: LabView, kill: string | null): readonly LabEvent[] {
  const at = (secondsAgo: number): string => new Date(Date.now() - secondsAgo * 1000).toISOString();
  const event = (
    secondsAgo: number,
    type: LabEvent['type'],
    action: string,
    actor: string,
    name: string,
    attributes = {},
  ): LabEvent => ({
    timestamp: at(secondsAgo),
    type,
    action,
    actor_id: actor,
    actor_name: name,
    attributes,
  });
  const leads = (secondsAgo: number, index: number, node: number, term: number): LabEvent => {
    const database = view.databases[index];
    return event(secondsAgo, 'database', 'leader', database?.id ?? '', database?.title ?? '', {
      database: database?.id,
      node: view.nodes[node]?.name,
      term: String(term),
    });
  };
  return [
    event(840, 'recorder', 'start', 'recorder', 'recorder'),
    leads(838, 0, 0, 1),
    leads(838, 1, 0, 1),
    leads(838, 2, 0, 1),
    event(340, 'node', 'stop', '1', view.nodes[0]?.name ?? ''),
    event(339, 'database', 'no-leader', 'nb', 'OVN Northbound', { term: '1' }),
    leads(338, 0, 1 % view.nodes.length, 2),
    leads(334, 1, 2 % view.nodes.length, 2),
    leads(338, 2, 2 % view.nodes.length, 2),
    event(300, 'node', 'start', '1', view.nodes[0]?.name ?? ''),
    leads(200, 1, 0, 3),
    ...(kill === null
      ? []
      : [
          event(4.2, 'node', 'kill', '1', kill),
          event(4.1, 'node', 'die', '1', kill, { exitCode: '137' }),
          event(3.9, 'database', 'no-leader', 'nb', 'OVN Northbound', { term: '3' }),
        ]),
  ];
}
