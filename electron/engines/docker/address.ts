/** How to reach the API of an engine. */
export type DockerAddress =
  /** Unix socket, or named pipe as `//./pipe/docker_engine`. */
  { readonly socketPath: string } | { readonly host: string; readonly port: number; readonly tls?: DockerTls };

/** The certificates of a TLS connection, in PEM format. */
export interface DockerTls {
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  /** Skips verification of the engine's certificate, as requested by the user's Docker context. */
  readonly skipVerify?: true;
}
