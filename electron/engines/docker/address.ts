/** How to reach the API of an engine. */
export type DockerAddress =
  /** Unix socket, or named pipe as `//./pipe/docker_engine`. */
  { readonly socketPath: string } | { readonly host: string; readonly port: number; readonly tls?: DockerTls };

/** The certificates of a TLS connection, in PEM format. */
export interface DockerTls {
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  /** Accepts any certificate of the engine, because the user's Docker context says so. */
  readonly skipVerify?: true;
}
