import type { ConnectionOptions } from 'node:tls';

/** TLS options for a server that needs no authority's signature. Without `ca`, Node would read all public authorities, which takes 30 ms. */
export const unverified: Readonly<Pick<ConnectionOptions, 'rejectUnauthorized' | 'ca'>> = {
  rejectUnauthorized: false,
  ca: [],
};
