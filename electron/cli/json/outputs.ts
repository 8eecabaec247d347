import type * as Json from '../../../shared/public/index.ts';
import type { ExpectNone, Misfits } from '../../core/public-json/misfits.ts';
import { toPublicJson } from '../../core/public-json/publish.ts';
import { keyTables } from '../../core/public-json/tables.generated.ts';
import type { InternalTypeByOutput } from './sources.ts';

/** The name of an output that a command prints with `--json`. */
export type OutputName = keyof Json.Outputs;

/**
 * The value that a command passes in to print the output `Name`: its internal type if it has one, otherwise its public
 * type.
 */
export type OutputSource<Name extends OutputName> = Name extends keyof InternalTypeByOutput
  ? InternalTypeByOutput[Name]
  : Json.Outputs[Name];

/** Does not compile if the model lacks something that an output promises. The error names the key. */
export type OutputMisfits = ExpectNone<Misfits<{ [Name in OutputName]: OutputSource<Name> }, Json.Outputs>>;

/**
 * Serialises a result as JSON with only its public keys. All JSON on stdout goes through this function.
 * @param indent the number of spaces to indent by; if omitted, the JSON is one line
 */
export function formatJsonOutput<Name extends OutputName>(
  name: Name,
  result: OutputSource<Name>,
  indent?: number,
): string {
  return JSON.stringify(toPublicJson(keyTables.Outputs[name], result), null, indent);
}
