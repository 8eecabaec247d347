import { generateKeyPairSync, randomBytes, sign } from 'node:crypto';
import { derBitString, der, derOid, derSequence, derTag, derTime, derUnsigned } from '../../../shared/der.ts';

/** A private key and its certificate, both in PEM format. */
export interface ClientCertificate {
  readonly certificate: string;
  readonly key: string;
}

const dayMs = 24 * 60 * 60 * 1000;
const validityYears = 10;

/**
 * Generates a private key and a self-signed X.509 certificate (RFC 5280, 4.1) that identify a client to Incus, which
 * knows its clients by the hash of their certificate. The certificate's fields are encoded in DER, the binary format of
 * X.509, and then signed and wrapped as PEM.
 * @param name the common name of the subject, e.g. `quorate`
 */
export function createClientCertificate(name: string, now = new Date()): ClientCertificate {
  const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const algorithm = derSequence(derOid('1.2.840.10045.4.3.2')); // ecdsa-with-SHA256
  // 2.5.4.3 is the object identifier of commonName.
  const subject = derSequence(der(derTag.set, derSequence(derOid('2.5.4.3'), der(derTag.utf8, Buffer.from(name)))));
  const inDays = (days: number) => derTime(new Date(now.getTime() + days * dayMs));
  const clientAuthUsage = der(derTag.octetString, derSequence(derOid('1.3.6.1.5.5.7.3.2'))); // clientAuth
  const body = derSequence(
    der(derTag.explicit(0), derUnsigned(Buffer.from([2]))), // version 3
    derUnsigned(randomBytes(16)), // serial number
    algorithm,
    subject, // issuer
    // Validity starts a day early, since the server's clock may be behind.
    derSequence(inDays(-1), inDays(validityYears * 365)),
    subject,
    publicKey.export({ type: 'spki', format: 'der' }),
    der(derTag.explicit(3), derSequence(derSequence(derOid('2.5.29.37'), clientAuthUsage))), // extKeyUsage
  );
  const signature = derBitString(sign('sha256', body, privateKey));
  // PEM has 64 characters of base64 per line.
  const lines = Buffer.from(derSequence(body, algorithm, signature))
    .toString('base64')
    .replaceAll(/(.{64})(?=.)/g, '$1\n');
  return {
    certificate: `-----BEGIN CERTIFICATE-----\n${lines}\n-----END CERTIFICATE-----\n`,
    key: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
  };
}
