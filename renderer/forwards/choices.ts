import type { ForwardablePort } from '../../shared/model/forward.ts';
import type { LabSummary } from '../../shared/model/lab.ts';
import { words } from '../lib/words.ts';

/** Parses a TCP port as typed. Returns null if it is not a number from 1 to 65535. */
export function parsePort(text: string): number | null {
  const port = /^\s*\d{1,5}\s*$/.test(text) ? Number(text) : 0;
  return port >= 1 && port <= 65_535 ? port : null;
}

/**
 * Lists what a port can be forwarded to, with the best default first: the roles of its database, the running nodes, and
 * then the other nodes. A challenge hides the roles.
 * @param port undefined for a port that the recipe does not know
 */
export function listForwardTargets(
  lab: Pick<LabSummary, 'nodes' | 'concealed'> | undefined,
  port: ForwardablePort | undefined,
): { readonly value: string; readonly title: string }[] {
  const roles = lab?.concealed === true ? null : (port?.roles ?? null);
  const roleTargets =
    roles === null
      ? []
      : [
          { value: roles.leader, title: words.forward.leaderChoice(roles.leader) },
          { value: roles.follower, title: words.forward.followerChoice(roles.follower) },
        ];
  const nodeTargets = (lab?.nodes ?? [])
    .toSorted((a, b) => Number(b.state === 'running') - Number(a.state === 'running'))
    .map(({ name, state }) => ({ value: name, title: words.forward.nodeChoice(name, state) }));
  return [...roleTargets, ...nodeTargets];
}
