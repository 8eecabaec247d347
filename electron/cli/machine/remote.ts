import { join } from 'node:path';
import type { EngineHealth } from '../../../shared/model/engine.ts';
import { LabError } from '../../../shared/errors.ts';
import { thisHost } from '../../lib/host.ts';
import { remoteHealth } from '../../engines/incus/incus.ts';
import { Remotes, type Remote } from '../../engines/incus/remotes.ts';
import { addRemote, fingerprintOf, removeRemote } from '../../engines/incus/trust.ts';
import { LabStore } from '../../engines/routing/lab-store.ts';
import { didYouMean } from '../../lib/did-you-mean.ts';
import { stateFolder } from '../../lib/user-folders.ts';
import { note, print, requireConsent, table, type Cli } from '../cli.ts';

/** `quorate remote add`: prepares an Incus cluster for labs, and says what is missing there. */
export async function addRemoteVerb(
  cli: Cli,
  name: string,
  token: string,
  { project }: { readonly project?: string },
): Promise<void> {
  const asked = { name, token, ...(project === undefined ? {} : { project }) };
  const { remote, health } = await addRemote(new Remotes(thisHost()), asked);
  print(cli, 'remote', infoOf(remote, health), () => [placeOf(remote)]);
  note(cli, health.message);
  for (const { message, why, fix } of health.notes ?? [])
    note(cli, [message, why, ...(fix === '' ? [] : [`fix: ${fix}`])].join('\n  '));
  note(cli, `Deploy a lab there: quorate deploy RECIPE --on ${placeOf(remote)}`);
}

/** `quorate remote list`, with the state of each cluster. */
export async function listRemotes(cli: Cli): Promise<void> {
  const remotes = await new Remotes(thisHost()).list();
  const all = await Promise.all(remotes.map(async (remote) => infoOf(remote, await remoteHealth(remote))));
  const rows = all.map(({ place, project, addresses, message }) => [place, project, addresses[0] ?? '', message]);
  print(cli, 'remotes', all, () =>
    rows.length === 0 ? [] : table([['ENGINE', 'PROJECT', 'ADDRESS', 'STATE'], ...rows]),
  );
  if (rows.length === 0) note(cli, 'There are no remotes. Add one: quorate remote add NAME TOKEN');
}

/** `quorate remote remove`. */
export async function removeRemoteVerb(cli: Cli, name: string, options: { readonly yes?: true }): Promise<void> {
  const remotes = new Remotes(thisHost());
  const all = await remotes.list();
  const remote = all.find((one) => one.name === name);
  if (remote === undefined) {
    const names = all.map((one) => one.name);
    const near = didYouMean(name, names);
    throw new LabError('input/unknown', `There is no remote named "${name}".`, {
      field: 'name',
      ...(names.length === 0 ? {} : { fix: near === null ? `Remotes: ${names.join(', ')}.` : `Did you mean ${near}?` }),
    });
  }
  const question = `Remove ${name}? Its labs stay in the cluster, but this computer loses its access.`;
  await requireConsent(cli, options, question, 'Nothing was removed.');
  const failure = await removeRemote(remotes, remote);
  // Otherwise its labs would be shown as unreachable from now on.
  await new LabStore(join(stateFolder(thisHost()), 'engines')).forget(placeOf(remote));
  print(cli, 'removed', { removed: name }, () => [`removed ${name}`]);
  if (failure === null) return;
  note(cli, `The cluster still has the certificate: ${failure}`);
  note(cli, `  fix: an administrator can remove it: incus config trust remove ${fingerprintOf(remote).slice(0, 12)}`);
}

const placeOf = ({ name }: Pick<Remote, 'name'>) => `incus:${name}`;

/** What users can see of a remote: everything but its key. */
function infoOf(remote: Remote, { state, message }: EngineHealth) {
  const { name, project, addresses } = remote;
  return { name, place: placeOf(remote), project, addresses, state, message };
}
