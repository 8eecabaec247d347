import type { ConnectionOptions } from 'node:tls';

/**
 * TLS options that do not check who has signed the server's certificate. Without the empty `ca`, Node would load all
 * public certificate authorities, which takes 30 ms.
 */
export const unverifiedTlsOptions: Readonly<Pick<ConnectionOptions, 'rejectUnauthorized' | 'ca'>> = {
  rejectUnauthorized: false,
  ca: [],
};
