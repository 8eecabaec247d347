import { openClients } from '../../electron/trials/clients/clients.ts';
import { Rows } from '../../electron/trials/clients/rows.ts';
import type { Writing } from '../../electron/trials/proof/first-write.ts';
import { Kill } from '../../electron/trials/proof/kill.ts';
import { foundNode, type TrialLab } from '../../electron/trials/trial-lab.ts';
import { newSeries } from '../../electron/recipes/series.ts';
import type { OpenLab } from '../engine/recipe-suite-lab.ts';

/** Clients of a lab for some work. Their rows stay. */
export async function withClients<T>(open: OpenLab, lab: TrialLab, use: (writing: Writing) => Promise<T>): Promise<T> {
  const clients = openClients(open.engine, lab, { id: newSeries(), nodes: [] });
  try {
    return await use({ clients, rows: new Rows(clients) });
  } finally {
    clients.close();
  }
}

/** The measurement of a proof for one node. `use` also gets a function that kills the node, which stays dead. */
export function withKill<T>(
  open: OpenLab,
  lab: TrialLab,
  node: string,
  use: (kill: Kill, strike: () => Promise<void>, writing: Writing) => Promise<T>,
): Promise<T> {
  return withClients(open, lab, (writing) => {
    const kill = new Kill(open, lab, node, writing);
    const strike = () => kill.strike(() => open.engine.nodes.kill(foundNode(lab, node).id));
    return use(kill, strike, writing).finally(() => kill.close());
  });
}
