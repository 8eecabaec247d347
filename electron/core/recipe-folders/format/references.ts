import type { ValidationFindings } from '../../../lib/files/shape/findings.ts';
import type { RecipeFile } from './recipe-file.ts';
import { sanitiseInput } from '../../../../shared/text/printable.ts';
import { suggestKnownWord } from '../../../lib/files/shape/shape.ts';
import type { YamlPath } from '../../../lib/files/shape/tree.ts';

/**
 * Reports an error if the recipe has no service, database, action or setting with this name. A null name is ignored.
 * @param offset the offset of the name within a script
 */
type CheckReference = (
  path: YamlPath,
  name: string | null,
  targetType: 'service' | 'database' | 'action' | 'setting',
  offset?: number,
) => void;

/** Creates the function that checks a reference from one part of a recipe to another. */
export function createReferenceChecker(
  { services, databases, actions, settings }: RecipeFile,
  findings: ValidationFindings,
): CheckReference {
  const names = {
    service: services.map(({ name }) => name),
    database: databases.map(({ id }) => id),
    action: actions.map(({ id }) => id),
    setting: settings.map(({ key }) => key),
  };
  return (path, name, targetType, offset = 0) => {
    const knownNames = names[targetType];
    if (name === null || knownNames.includes(name) || !findings.isValueValid([`${targetType}s`])) return;
    const fix =
      knownNames.length === 0
        ? `Add it under \`${targetType}s\`.`
        : suggestKnownWord(name, knownNames.map(sanitiseInput), `Its ${targetType}s`);
    findings.refuse(path, [`The recipe has no ${targetType} "${sanitiseInput(name)}".`, fix], offset);
  };
}
