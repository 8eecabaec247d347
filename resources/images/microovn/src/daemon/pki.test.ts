import { mkdtempSync, readFileSync, rmSync, statSync, watch, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { listRequiredCertificates, createCertificateAuthority, Pki } from './pki.ts';
import { issueCertificate } from './x509.ts';

let folder = '';
beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'pki-'))));
afterEach(() => rmSync(folder, { recursive: true }));

test('a member needs the certificates of its services', () => {
  expect(listRequiredCertificates(['switch', 'chassis'])).toEqual(['ovn-controller', 'client']);
  expect(listRequiredCertificates(['central'])).toEqual(['ovnnb', 'ovnsb', 'ovn-northd', 'client']);
});

test('lists the issued certificates, whose files only root can read, and null for others', () => {
  const pki = new Pki(folder, 'node-1');
  pki.issue(['client'], createCertificateAuthority());
  const list = pki.describeCertificates(['client', 'ovn-controller'], true);
  expect(list.ca).toMatchObject({ autoRenew: true, cert: { path: join(folder, 'cacert.pem'), present: true } });
  expect(list.services.client?.key).toEqual({ path: join(folder, 'client-privkey.pem'), present: true });
  expect(list.services['ovn-controller']).toMatchObject({ cert: { present: false }, expires: null });
  expect(list.services.ovnnb).toBeNull();
  expect(statSync(join(folder, 'client-privkey.pem')).mode & 0o777).toBe(0o600);
});

test('finds certificates that are missing, from another CA, or expire soon', () => {
  const pki = new Pki(folder, 'node-1');
  const [old, fresh] = [createCertificateAuthority(), createCertificateAuthority()];
  pki.issue(['client', 'ovnnb', 'ovnsb'], old);
  expect(pki.listStale(['client', 'ovn-northd'], old.certificate, 10)).toEqual(['ovn-northd']);
  pki.issue(['client'], fresh);
  expect(pki.listStale(['client', 'ovnnb'], fresh.certificate, 10)).toEqual(['ovnnb']);
  const ending = issueCertificate({ subject: [['CN', 'node-1']], validityDays: 9, issuer: fresh });
  writeFileSync(join(folder, 'client-cert.pem'), ending.certificate);
  writeFileSync(join(folder, 'client-privkey.pem'), ending.key);
  expect(pki.listStale(['client'], fresh.certificate, 10)).toEqual(['client']);
  expect(pki.listStale(['client'], fresh.certificate, 8)).toEqual([]);
  expect(pki.trusts(fresh.certificate)).toBe(true);
  expect(readFileSync(pki.caPath, 'utf8')).not.toBe(old.certificate);
});

/** Names of the files that `work` creates or replaces in the folder, in order (inotify(7)). */
async function replaced(work: () => void): Promise<readonly string[]> {
  const seen: string[] = [];
  const end = join(folder, 'end');
  await new Promise<void>((resolve) => {
    const watcher = watch(folder, (_, name) => {
      if (name === 'end') {
        watcher.close();
        // libuv closes the watcher after this callback. Until then, another watcher of this folder would get
        // the same events.
        setImmediate(resolve);
      } else if (name?.endsWith('.pem') === true) seen.push(name);
    });
    work();
    writeFileSync(end, '');
  });
  return seen;
}

test('replaces the key after its certificate, and the CA last, because Open vSwitch only checks the key', async () => {
  const pki = new Pki(folder, 'node-1');
  pki.issue(['client', 'ovnnb'], createCertificateAuthority());
  expect(await replaced(() => pki.issue(['client', 'ovnnb'], createCertificateAuthority()))).toEqual([
    'client-cert.pem',
    'client-privkey.pem',
    'ovnnb-cert.pem',
    'ovnnb-privkey.pem',
    'cacert.pem',
  ]);
});

test('adopts a CA once, and completes an interrupted attempt', async () => {
  const pki = new Pki(folder, 'node-1');
  const [old, fresh] = [createCertificateAuthority(), createCertificateAuthority()];
  pki.switchToCa(['client', 'ovnnb'], old);
  expect(await replaced(() => pki.switchToCa(['client', 'ovnnb'], old))).toEqual([]);
  const key = readFileSync(pki.keyPath('ovnnb'), 'utf8');
  expect(await replaced(() => pki.switchToCa(['client', 'ovnnb'], fresh))).toHaveLength(5);
  // Like after a crash between writing the certificate and the key.
  writeFileSync(pki.keyPath('ovnnb'), key);
  expect(await replaced(() => pki.switchToCa(['client', 'ovnnb'], fresh))).toEqual([
    'ovnnb-cert.pem',
    'ovnnb-privkey.pem',
    'cacert.pem',
  ]);
});

test('fails to list the certificates without a CA', () => {
  expect(() => new Pki(folder, 'n').describeCertificates(['client'], true)).toThrow(
    `open ${join(folder, 'cacert.pem')}: no such file or directory`,
  );
});
