export { isPrintableKey } from './key-press.ts';
