import { microovnSuite } from './ovn-works.ts';
import { recipeSuite } from './recipe-suite.ts';

recipeSuite(microovnSuite);
