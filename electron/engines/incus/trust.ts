import { X509Certificate } from 'node:crypto';
import type { EngineHealth } from '../../../shared/model/engine.ts';
import { LabError } from '../../../shared/errors.ts';
import { describeInvalidName } from '../../lib/names.ts';
import { createClientCertificate } from './certificate.ts';
import { readClusterHealth } from './health.ts';
import { listHosts } from './hosts.ts';
import { IncusApi } from './api.ts';
import { WrongCertificateError } from './pinned-agent.ts';
import type { IncusRemote, IncusRemotes } from './remotes.ts';
import { parseTrustToken } from './trust-token.ts';

/** Part of `Certificate` of Incus (shared/api/certificate.go). */
interface CertificateResponse {
  readonly restricted: boolean;
  readonly projects: readonly string[] | null;
}

const newTokenHint =
  'Ask an administrator of the cluster for a new one: `incus config trust add NAME --restricted --projects PROJECT`';

/**
 * Adds an Incus remote: generates a key for this computer, registers its certificate with the cluster using the trust
 * token, and stores both. Refuses a certificate that is not restricted to projects, because it would control all
 * machines of the cluster.
 * @param request `project`: which one to use, if the certificate is valid for several
 * @throws LabError 'input/*' | 'engine/*'
 */
export async function addRemote(
  remotes: IncusRemotes,
  request: { readonly name: string; readonly token: string; readonly project?: string },
): Promise<{ readonly remote: IncusRemote; readonly health: EngineHealth }> {
  const { name } = request;
  const nameProblem = describeInvalidName(name);
  if (nameProblem !== null)
    throw new LabError('input/invalid', `"${name}" is not a valid name for a remote: ${nameProblem}.`, {
      field: 'name',
    });
  if ((await remotes.list()).some((existingRemote) => existingRemote.name === name))
    throw new LabError('input/taken', `There is already a remote named ${name}.`, {
      field: 'name',
      fix: `Choose another name, or remove it first: \`quorate remote remove ${name}\``,
    });
  const { encoded: tokenText, addresses, fingerprint } = parseTrustToken(request.token);
  // The real project is known only once the cluster has accepted the certificate.
  const provisionalRemote = { name, project: 'default', addresses, fingerprint, ...createClientCertificate('quorate') };
  const api = new IncusApi(provisionalRemote);
  try {
    await sendToken(api, tokenText);
    const { restricted, projects } = await fetchOwnCertificate(api, provisionalRemote);
    const project = chooseProject(restricted, projects ?? [], request.project);
    const hosts = await listHosts(api);
    const allAddresses = [...addresses, ...hosts.map(({ address }) => address)];
    const remote = { ...provisionalRemote, project, addresses: [...new Set(allAddresses)] };
    const { health } = await withApi(remote, readClusterHealth);
    await remotes.write(remote);
    return { remote, health };
  } catch (error) {
    // Revoke the certificate, which is useless without the stored key. This fails harmlessly if it was never added.
    await revokeCertificate(api, provisionalRemote).catch(() => undefined);
    throw error;
  } finally {
    api.close();
  }
}

/**
 * Deletes a remote's stored key, and revokes its certificate in the cluster. Labs there are not changed.
 * @returns the reason why the certificate could not be revoked, or null on success
 */
export async function removeRemote(remotes: IncusRemotes, remote: IncusRemote): Promise<string | null> {
  const failure = await withApi(remote, (api) => revokeCertificate(api, remote)).then(
    () => null,
    (error: unknown) => {
      if (error instanceof LabError) return error.message;
      throw error;
    },
  );
  await remotes.remove(remote.name);
  return failure;
}

async function withApi<T>(remote: IncusRemote, use: (api: IncusApi) => Promise<T>): Promise<T> {
  const api = new IncusApi(remote);
  try {
    return await use(api);
  } finally {
    api.close();
  }
}

/** Returns the SHA-256 fingerprint of a certificate in the format of Incus. */
export const getCertificateFingerprint = ({ certificate }: Pick<IncusRemote, 'certificate'>): string =>
  new X509Certificate(certificate).fingerprint256.replaceAll(':', '').toLowerCase();

/** Redeems the token, so that the cluster trusts this connection's certificate. Explains an expired or used token. */
async function sendToken(api: IncusApi, token: string): Promise<void> {
  const body = { type: 'client', trust_token: token };
  try {
    await api.requestJson({
      method: 'POST',
      path: '/certificates',
      body,
      purpose: 'add the certificate of this computer',
    });
  } catch (error) {
    // The usual advice for a wrong certificate is about a remote that was already added.
    if (error instanceof WrongCertificateError)
      throw new LabError(error.code, error.message, {
        cause: error,
        fix: `The token is for another server, or for an earlier certificate. ${newTokenHint}`,
      });
    const detail = error instanceof LabError ? (error.detail ?? '') : '';
    let message: string | null = null;
    if (/token has expired/i.test(detail)) message = 'This token has expired.';
    else if (/no matching certificate add operation/i.test(detail))
      message = 'The cluster does not know this token. It was already used, or was revoked.';
    if (message === null) throw error;
    throw new LabError('input/invalid', message, { field: 'token', cause: error, fix: newTokenHint });
  }
}

function fetchOwnCertificate(api: IncusApi, remote: Pick<IncusRemote, 'certificate'>): Promise<CertificateResponse> {
  const path = `/certificates/${getCertificateFingerprint(remote)}`;
  return api.requestJson({ method: 'GET', path, purpose: 'read the rights of this computer' });
}

async function revokeCertificate(api: IncusApi, remote: Pick<IncusRemote, 'certificate'>): Promise<void> {
  const path = `/certificates/${getCertificateFingerprint(remote)}`;
  await api.requestJson({
    method: 'DELETE',
    path,
    timeout: 10_000,
    purpose: 'remove the certificate of this computer',
  });
}

/** Returns the requested project, or else the certificate's only one. Throws if the certificate is unrestricted. */
function chooseProject(
  isRestricted: boolean,
  projects: readonly string[],
  requestedProject: string | undefined,
): string {
  if (!isRestricted)
    throw new LabError(
      'input/invalid',
      'This token is not restricted to a project, so it would give control over the whole cluster. It was not used.',
      { field: 'token', fix: newTokenHint },
    );
  const [firstProject] = projects;
  const errorOptions = { field: 'project', fix: `It is valid for: ${projects.join(', ') || 'none'}.` };
  if (requestedProject !== undefined && !projects.includes(requestedProject))
    throw new LabError('input/unknown', `This token is not valid for the project ${requestedProject}.`, errorOptions);
  if (requestedProject !== undefined) return requestedProject;
  if (firstProject !== undefined && projects.length === 1) return firstProject;
  throw new LabError(
    'input/invalid',
    'This token is not valid for exactly one project. Choose one with --project.',
    errorOptions,
  );
}
