import { sortedLinks } from '../../../shared/links/change.ts';
import { linksIn } from '../../../shared/links/reach.ts';
import { shellLine } from '../../../shared/text/shell-line.ts';
import { allEnded } from '../../lib/all-ended.ts';
import type { DockerApi } from '../docker/api.ts';
import { listNetworks } from '../docker/networks.ts';
import { label } from '../labels.ts';
import { linksFound, linksInTurn, type EngineLinks, type LinkEdit } from '../links.ts';

/**
 * Implements link faults for virtual machines. The faults are applied by the software switches in the owner process,
 * and set through its API.
 * @param socketPath the socket that `api` connects to
 */
export function switchLinks(api: DockerApi, socketPath: string): EngineLinks {
  /** Applies `edit` to the lab's faults, and returns one API call for each network whose faults change. */
  const plan = async (lab: string, edit: LinkEdit) => {
    const networks = await listNetworks(api, lab);
    const before = sortedLinks(linksFound({ networks }));
    const desired = sortedLinks(edit(before));
    const calls = networks.flatMap(({ name, labels }) => {
      const role = labels[label.role] ?? '';
      const body = { Links: linksIn(desired, role) };
      if (JSON.stringify(body.Links) === JSON.stringify(linksIn(before, role))) return [];
      const path = `/networks/${encodeURIComponent(name)}/links`;
      const curlArgs = ['--data', JSON.stringify(body), `http://localhost${path}`];
      const line = shellLine(['curl', '--unix-socket', socketPath, ...curlArgs]);
      return [{ line, call: { method: 'POST', path, body, what: `change the links of the network ${name}` } }];
    });
    return { wanted: desired, calls };
  };
  return {
    change: (lab, edit, { signal, onCommand }) =>
      linksInTurn(lab, signal, async () => {
        const { wanted: desired, calls } = await plan(lab, edit);
        const pending = calls.map(async ({ line, call }) => {
          const done = api.json(call);
          onCommand?.(line, done);
          await done;
        });
        await allEnded(pending);
        return desired;
      }),
    lines: async (lab, edit) => (await plan(lab, edit)).calls.map(({ line }) => line),
  };
}
