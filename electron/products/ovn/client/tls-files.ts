/** The absolute paths, in a node, of a client's certificate, private key and CA certificate. */
export interface TlsFiles {
  readonly certificate: string;
  readonly key: string;
  readonly caCertificate: string;
}

/** The folder with the TLS files of a node that has Debian's packages of OVN. */
export const tlsFolder = '/etc/ovn';

/** Returns the paths at which the programs of such a node look for its TLS files (`ovn-tls` in the image). */
export const getNodeTlsFiles = (node: string): TlsFiles => ({
  certificate: `${tlsFolder}/${node}-cert.pem`,
  key: `${tlsFolder}/${node}-privkey.pem`,
  caCertificate: `${tlsFolder}/cacert.pem`,
});
