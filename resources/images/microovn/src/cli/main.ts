import { dispatch } from './dispatch.ts';
import { microOvnRootCommand } from './program.ts';
import { createProcessEnvironment } from './process-environment.ts';

// The entry point of the `microovn` command. A closed pipe is not an error, e.g. in `microovn cluster list | head -1`.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') throw error;
});
const environment = createProcessEnvironment();
void dispatch(microOvnRootCommand, process.argv.slice(2), environment).then((code) => {
  process.exitCode = code;
  environment.close();
});
