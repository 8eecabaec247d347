/** Loading this file checks the version of Node, before the top level of a later module can fail on an old one. */
import { checkNodeForSetup } from '../lib/node-version.mjs';

checkNodeForSetup();
