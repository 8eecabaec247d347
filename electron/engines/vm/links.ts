import { sortedLinks } from '../../../shared/links/change.ts';
import { linksIn } from '../../../shared/links/reach.ts';
import { shellLine } from '../../../shared/text/shell-line.ts';
import { allEnded } from '../../lib/all-ended.ts';
import type { DockerApi } from '../docker/api.ts';
import { listNetworks } from '../docker/networks.ts';
import { label } from '../labels.ts';
import { linksFound, linksInTurn, type EngineLinks, type LinkEdit } from '../links.ts';

/** Faults in the switches between virtual machines. @param socketPath where `api` leads */
export function switchLinks(api: DockerApi, socketPath: string): EngineLinks {
  /** A call for each network whose faults would change. */
  const plan = async (lab: string, edit: LinkEdit) => {
    const networks = await listNetworks(api, lab);
    const before = sortedLinks(linksFound({ networks }));
    const wanted = sortedLinks(edit(before));
    const calls = networks.flatMap(({ name, labels }) => {
      const role = labels[label.role] ?? '';
      const body = { Links: linksIn(wanted, role) };
      if (JSON.stringify(body.Links) === JSON.stringify(linksIn(before, role))) return [];
      const path = `/networks/${encodeURIComponent(name)}/links`;
      const words = ['--data', JSON.stringify(body), `http://localhost${path}`];
      const line = shellLine(['curl', '--unix-socket', socketPath, ...words]);
      return [{ line, call: { method: 'POST', path, body, what: `change the links of the network ${name}` } }];
    });
    return { wanted, calls };
  };
  return {
    change: (lab, edit, { signal, onCommand }) =>
      linksInTurn(lab, signal, async () => {
        const { wanted, calls } = await plan(lab, edit);
        const calling = calls.map(async ({ line, call }) => {
          const done = api.json(call);
          onCommand?.(line, done);
          await done;
        });
        await allEnded(calling);
        return wanted;
      }),
    lines: async (lab, edit) => (await plan(lab, edit)).calls.map(({ line }) => line),
  };
}
