import { DockerApi, type EngineCall } from '../../../electron/engines/docker/api.ts';

/** Docker's API without an engine: `json` gets each request, and returns its response. */
export const scriptedDocker = (json: (call: EngineCall) => Promise<unknown>): DockerApi =>
  Object.assign(new DockerApi({ socketPath: 'unused' }), { json });
