import type { ConnectionOptions } from 'node:tls';

/**
 * TLS options that do not check who has signed the server's certificate. Without `ca`, Node would read all public
 * authorities, which takes 30 ms.
 */
export const unverified: Readonly<Pick<ConnectionOptions, 'rejectUnauthorized' | 'ca'>> = {
  rejectUnauthorized: false,
  ca: [],
};
