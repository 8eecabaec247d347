import { isUtf8 } from 'node:buffer';

/** The names of devices, which are also reserved with an extension, as in `aux.c`. */
const deviceNamePattern = /^(?:con|prn|aux|nul|conin\$|conout\$|(?:com|lpt)[1-9¹²³]) *(?:\.|$)/i;

/**
 * Returns why Windows cannot store a file under this name, such as `it is not UTF-8`, or null if it can. The rules are
 * those of Microsoft's "Naming Files, Paths, and Namespaces". They must be checked beforehand, because a colon would
 * silently create a hidden stream of another file, and Node can create names that Explorer cannot open or delete.
 */
export function findWindowsNameProblem(name: Buffer): string | null {
  if (!isUtf8(name)) return 'it is not UTF-8';
  if (name.some((byte) => byte < 0x20)) return 'it contains a control character';
  const text = name.toString();
  const [forbidden] = /[<>:"\\|?*]/.exec(text) ?? [];
  if (forbidden !== undefined) return `it contains the character ${forbidden}`;
  if (/[. ]$/.test(text)) return 'it ends with a dot or a space';
  return deviceNamePattern.test(text) ? 'it is reserved for a device' : null;
}
