export { formatRemedyTitle } from '../../shared/text/remedy-title.ts';
