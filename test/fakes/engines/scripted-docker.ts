import { DockerApi, type DockerRequest } from '../../../electron/engines/docker/api.ts';

/**
 * Creates a Docker API client that connects to nothing: the `json` callback receives each request and returns its
 * response.
 */
export const scriptedDocker = (json: (call: DockerRequest) => Promise<unknown>): DockerApi =>
  Object.assign(new DockerApi({ socketPath: 'unused' }), { json });
