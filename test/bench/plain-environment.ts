/**
 * The environment for processes that are compared with a bare Node. Node's own variables are left out, because they
 * change the reference: with `NODE_EXTRA_CA_CERTS`, Node 20 takes twice as long to start.
 */
export const plainEnvironment: NodeJS.ProcessEnv = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !name.startsWith('NODE_')),
);
