import { labLinks } from '../../../shared/links/reach.ts';
import type { DockerApi } from '../docker/api.ts';
import { listNetworks } from '../docker/networks.ts';
import { label } from '../labels.ts';
import type { EngineLinks } from '../links.ts';

/** Faults in the switches between virtual machines. */
export const switchLinks = (api: DockerApi): EngineLinks => ({
  change: async (lab, edit) => {
    const networks = (await listNetworks(api, lab)).map((one) => ({ ...one, role: one.labels[label.role] ?? '' }));
    const wanted = edit(labLinks({ networks }));
    for (const { name, role, links = [] } of networks) {
      const path = `/networks/${encodeURIComponent(name)}/links`;
      const repaired = links.map(({ from, to }) => ({ from, to, delayMs: 0, loss: 0 }));
      const own = wanted.filter(({ network }) => network === role).map(({ network: _role, ...link }) => link);
      for (const body of [...repaired, ...own])
        await api.json({ method: 'POST', path, body, what: `change a link of the network ${name}` });
    }
    return wanted;
  },
});
