import type { Solutions } from '../../core/recipes/troubles/solution.ts';
import { buildPostgresSolutions } from '../postgres/troubles/solutions.ts';
import { databaseIniFile } from './commands.ts';
import { getOpenatticHostName } from './hosts.ts';

/** The model repairs of openATTIC's challenges. In a new lab, node-1 has the primary. */
export const openatticSolutions: Solutions = {
  ...buildPostgresSolutions('openattic'),
  'wrong-host': [
    {
      on: 'node-2',
      why: 'All hosts share one database, on node-1. With `localhost`, openATTIC on node-2 connects to its own node instead.',
      run: `sed -i 's/^host .*/host     = ${getOpenatticHostName('node-1')}/' ${databaseIniFile}`,
    },
  ],
};
