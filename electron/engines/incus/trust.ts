import { X509Certificate } from 'node:crypto';
import type { EngineHealth } from '../../../shared/model/engine.ts';
import { LabError } from '../../../shared/errors.ts';
import { invalidNameReason } from '../../lib/names.ts';
import { makeCertificate } from './certificate.ts';
import { readHealth } from './health.ts';
import { listHosts } from './hosts.ts';
import { IncusApi } from './api.ts';
import type { Remote, Remotes } from './remotes.ts';
import { readTrustToken } from './trust-token.ts';

/** Part of `Certificate` of Incus (shared/api/certificate.go). */
interface CertificateAnswer {
  readonly restricted: boolean;
  readonly projects: readonly string[] | null;
}

const newToken =
  'Ask an administrator of the cluster for a new one: `incus config trust add NAME --restricted --projects PROJECT`';

/**
 * Makes a key for this computer, adds its certificate to a cluster with the token, and stores both. Refuses a
 * certificate that is not restricted to projects: it would have control over all machines of the cluster.
 * @param asked `project`: which one to use, if the certificate is valid for several
 * @throws LabError 'input/*' | 'engine/*'
 */
export async function addRemote(
  remotes: Remotes,
  asked: { readonly name: string; readonly token: string; readonly project?: string },
): Promise<{ readonly remote: Remote; readonly health: EngineHealth }> {
  const { name } = asked;
  const why = invalidNameReason(name);
  if (why !== null)
    throw new LabError('input/invalid', `"${name}" is not a valid name for a remote: ${why}.`, { field: 'name' });
  if ((await remotes.list()).some((one) => one.name === name))
    throw new LabError('input/taken', `There is already a remote named ${name}.`, {
      field: 'name',
      fix: `Choose another name, or remove it first: \`quorate remote remove ${name}\``,
    });
  const { text, addresses, fingerprint } = readTrustToken(asked.token);
  const draft = { name, project: 'default', addresses, fingerprint, ...makeCertificate('quorate') };
  const api = new IncusApi(draft);
  try {
    await sendToken(api, text);
    const { restricted, projects } = await ownCertificate(api, draft);
    const project = chooseProject(restricted, projects ?? [], asked.project);
    const hosts = await listHosts(api);
    const known = [...addresses, ...hosts.map(({ address }) => address)];
    const remote = { ...draft, project, addresses: [...new Set(known)] };
    const { health } = await inProject(remote, readHealth);
    await remotes.write(remote);
    return { remote, health };
  } catch (error) {
    // Without the file, nobody could use this certificate any more. It may not have been added.
    await distrust(api, draft).catch(() => undefined);
    throw error;
  } finally {
    api.close();
  }
}

/**
 * Deletes the stored key, and its certificate in the cluster. Labs there are not changed.
 * @returns why the cluster still has the certificate; null if it does not
 */
export async function removeRemote(remotes: Remotes, remote: Remote): Promise<string | null> {
  const failure = await inProject(remote, (api) => distrust(api, remote)).then(
    () => null,
    (error: unknown) => {
      if (error instanceof LabError) return error.message;
      throw error;
    },
  );
  await remotes.remove(remote.name);
  return failure;
}

async function inProject<T>(remote: Remote, use: (api: IncusApi) => Promise<T>): Promise<T> {
  const api = new IncusApi(remote);
  try {
    return await use(api);
  } finally {
    api.close();
  }
}

/** SHA-256 of a certificate, as Incus writes it. */
export const fingerprintOf = ({ certificate }: Pick<Remote, 'certificate'>): string =>
  new X509Certificate(certificate).fingerprint256.replaceAll(':', '').toLowerCase();

async function sendToken(api: IncusApi, token: string): Promise<void> {
  const body = { type: 'client', trust_token: token };
  try {
    await api.json({ method: 'POST', path: '/certificates', body, what: 'add the certificate of this computer' });
  } catch (error) {
    const detail = error instanceof LabError ? (error.detail ?? '') : '';
    const words = /token has expired/i.test(detail)
      ? 'This token has expired.'
      : /no matching certificate add operation/i.test(detail)
        ? 'The cluster does not know this token. It was already used, or was revoked.'
        : null;
    if (words === null) throw error;
    throw new LabError('input/invalid', words, { field: 'token', cause: error, fix: newToken });
  }
}

function ownCertificate(api: IncusApi, remote: Pick<Remote, 'certificate'>): Promise<CertificateAnswer> {
  const path = `/certificates/${fingerprintOf(remote)}`;
  return api.json({ method: 'GET', path, what: 'read the rights of this computer' });
}

async function distrust(api: IncusApi, remote: Pick<Remote, 'certificate'>): Promise<void> {
  const path = `/certificates/${fingerprintOf(remote)}`;
  await api.json({ method: 'DELETE', path, timeout: 10_000, what: 'remove the certificate of this computer' });
}

function chooseProject(isRestricted: boolean, projects: readonly string[], asked: string | undefined): string {
  if (!isRestricted)
    throw new LabError(
      'input/invalid',
      'This token is not restricted to a project, so it would give control over the whole cluster. It was not used.',
      { field: 'token', fix: newToken },
    );
  const [only] = projects;
  const options = { field: 'project', fix: `It is valid for: ${projects.join(', ') || 'none'}.` };
  if (asked !== undefined && !projects.includes(asked))
    throw new LabError('input/unknown', `This token is not valid for the project ${asked}.`, options);
  if (asked !== undefined) return asked;
  if (only !== undefined && projects.length === 1) return only;
  throw new LabError(
    'input/invalid',
    'This token is not valid for exactly one project. Choose one with --project.',
    options,
  );
}
