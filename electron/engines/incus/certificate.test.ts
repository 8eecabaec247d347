import { createPrivateKey, X509Certificate } from 'node:crypto';
import { expect, it } from 'vitest';
import { createClientCertificate } from './certificate.ts';

it('makes a valid self-signed certificate for its key, for ten years', () => {
  const { certificate, key } = createClientCertificate('quorate', new Date('2026-01-01T00:00:00Z'));
  const read = new X509Certificate(certificate);
  expect([read.subject, read.issuer]).toEqual(['CN=quorate', 'CN=quorate']);
  expect([read.validFrom, read.validTo]).toEqual(['Dec 31 00:00:00 2025 GMT', 'Dec 30 00:00:00 2035 GMT']);
  expect(read.keyUsage).toEqual(['1.3.6.1.5.5.7.3.2']);
  expect(read.checkPrivateKey(createPrivateKey(key))).toBe(true);
  expect(read.verify(read.publicKey)).toBe(true);
});

it('writes years from 2050 on', () => {
  const { certificate } = createClientCertificate('quorate', new Date('2045-06-01T00:00:00Z'));
  expect(new X509Certificate(certificate).validTo).toContain('2055');
});
