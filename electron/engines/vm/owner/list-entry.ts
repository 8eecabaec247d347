/**
 * An entry in a list response of the Docker API, such as a network, volume or image. Clients can filter such lists by
 * `Labels`.
 */
export interface DockerListEntry {
  readonly Labels: Readonly<Record<string, string>>;
  readonly [property: string]: unknown;
}
