import { join } from 'node:path';
import type { EngineHealth } from '../../../shared/model/engine.ts';
import { LabError } from '../../../shared/errors.ts';
import { thisHost } from '../../lib/host.ts';
import { checkRemoteHealth } from '../../engines/incus/incus.ts';
import { IncusRemotes, type IncusRemote } from '../../engines/incus/remotes.ts';
import { addRemote, getCertificateFingerprint, removeRemote } from '../../engines/incus/trust.ts';
import { LabStore } from '../../engines/routing/lab-store.ts';
import { didYouMean } from '../../lib/did-you-mean.ts';
import { getStateFolder } from '../../lib/user-folders.ts';
import { printNote, printResult, requireConsent, formatTable, type CliContext } from '../cli.ts';

/** Runs `quorate remote add`: registers an Incus cluster, prepares it for labs, and reports what is missing there. */
export async function runRemoteAddCommand(
  cli: CliContext,
  name: string,
  token: string,
  { project }: { readonly project?: string },
): Promise<void> {
  const request = { name, token, ...(project === undefined ? {} : { project }) };
  const { remote, health } = await addRemote(new IncusRemotes(thisHost()), request);
  printResult(cli, 'remote', toRemoteInfo(remote, health), () => [toEngineTargetName(remote)]);
  printNote(cli, health.message);
  for (const { message, why, fix } of health.notes ?? [])
    printNote(cli, [message, why, ...(fix === '' ? [] : [`fix: ${fix}`])].join('\n  '));
  printNote(cli, `Deploy a lab there: quorate deploy RECIPE --on ${toEngineTargetName(remote)}`);
}

/** Runs `quorate remote list`: prints the registered Incus clusters with the state of each. */
export async function listRemotes(cli: CliContext): Promise<void> {
  const remotes = await new IncusRemotes(thisHost()).list();
  const infos = await Promise.all(remotes.map(async (remote) => toRemoteInfo(remote, await checkRemoteHealth(remote))));
  const rows = infos.map(({ place, project, addresses, message }) => [place, project, addresses[0] ?? '', message]);
  printResult(cli, 'remotes', infos, () =>
    rows.length === 0 ? [] : formatTable([['ENGINE', 'PROJECT', 'ADDRESS', 'STATE'], ...rows]),
  );
  if (rows.length === 0) printNote(cli, 'There are no remotes. Add one: quorate remote add NAME TOKEN');
}

/**
 * Runs `quorate remote remove`: unregisters an Incus cluster, and tries to revoke this computer's certificate there.
 */
export async function runRemoteRemoveCommand(
  cli: CliContext,
  name: string,
  options: { readonly yes?: true },
): Promise<void> {
  const remotes = new IncusRemotes(thisHost());
  const registered = await remotes.list();
  const remote = registered.find((one) => one.name === name);
  if (remote === undefined) {
    const names = registered.map((one) => one.name);
    const suggestion = didYouMean(name, names);
    const fix = suggestion === null ? `Remotes: ${names.join(', ')}.` : `Did you mean ${suggestion}?`;
    throw new LabError('input/unknown', `There is no remote named "${name}".`, {
      field: 'name',
      ...(names.length === 0 ? {} : { fix }),
    });
  }
  const question = `Remove ${name}? Its labs stay in the cluster, but this computer loses its access.`;
  await requireConsent(cli, options, question, 'Nothing was removed.');
  const revocationFailure = await removeRemote(remotes, remote);
  // Forget the remote's labs, which would otherwise be listed as unreachable from now on.
  await new LabStore(join(getStateFolder(thisHost()), 'engines')).forget(toEngineTargetName(remote));
  printResult(cli, 'removed', { removed: name }, () => [`removed ${name}`]);
  if (revocationFailure === null) return;
  printNote(cli, `The cluster still has the certificate: ${revocationFailure}`);
  printNote(
    cli,
    `  fix: an administrator can remove it: incus config trust remove ${getCertificateFingerprint(remote).slice(0, 12)}`,
  );
}

const toEngineTargetName = ({ name }: Pick<IncusRemote, 'name'>) => `incus:${name}`;

/** Returns what users may see of a remote, which leaves out its private key. */
function toRemoteInfo(remote: IncusRemote, { state, message }: EngineHealth) {
  const { name, project, addresses } = remote;
  return { name, place: toEngineTargetName(remote), project, addresses, state, message };
}
