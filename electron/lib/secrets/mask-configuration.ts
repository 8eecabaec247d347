import { maskSecrets } from './mask-secrets.ts';

/** Matches the paths of files in which every line is a secret. */
const secretFilePattern =
  /(?:\/(?:g?shadow|userlist\.txt|known-hosts)|netrc|htpasswd|keyring|keytab|[/._-](?:auth|priv|api)?key|(?:secret|token|credential|password)s?(?:\.txt)?|(?<!^\/etc\/|pam\.d\/\w*)passwd|\.pw)$|\/(?:secrets?|private)\//i;
/** Matches the name of a setting whose value is a secret, e.g. `requirepass`, `masterauth` or `DB_PASSWORD_2`. */
const secretName = String.raw`[\w.-]*(?:pass?|pwd|token|credentials?|auth|psk|key|(?:pass?w|passphrase|secret)[\w.-]*(?<!file|path|dir|encryption))`;
/**
 * Matches a line that sets such a setting, even if it is commented out. Group 1 is the text before the value, and group
 * 2 the value, which reaches to the end of the line because it can contain spaces and quotes.
 */
const secretSettingPattern = new RegExp(
  String.raw`^([\s#;-]*(?:(?:export|sentinel|stats|set)\s+|Environment="?)?["']?${secretName}["']?(?:\s*[=:]\s*|\s+))(\S.*)$`,
  'i',
);
/** Matches the values that are plainly no secrets: a switch, an empty string, and the path of a key or certificate. */
const harmlessValuePattern = /^(["']?)(?:yes|no|on|off|true|false|none|\/[\w./-]+\.(?:key|pem|crt)|)\1\s*$/i;
/** Matches a numeric `token`, which is a timeout of Corosync, and the rules of PAM. */
const harmlessLinePattern = /^\s*(?:token:\s*\d+|(?:auth|password)\s.*\bpam_\w+\.so.*)\s*$/;
/** Matches a YAML key whose secret value is on the following lines. */
const secretBlockPattern = new RegExp(String.raw`^\s*(?:- )?${secretName}:\s*(?:[|>][+-]?\s*)?$`, 'i');

/** Secrets within a line, each with the text before it as group 1. */
const inlinePatterns = [
  // A line of libpq's password file: host, port, database, user and password.
  /^((?:[^:\\\s]|\\.)+:(?:\d+|\*):(?:(?:[^:\\]|\\.)*[^\d:](?:[^:\\]|\\.)*:)(?:[^:\\]|\\.)+:)(?!\/[^:]*:\/|\s*$).+/g,
  // `name=value`, also in a quoted connection string, whose own quotes are doubled. A quote can lack its end.
  /((?:pass(?:word|wd|phrase)?|pwd|secret|(?:master|_)auth|(?:api|access|secret)[_-]?key)\s*=\s*)(?:''.+?(?:''|$)|"(?:[^"\\]|\\.)+"?|'[^']+'?|[^\s"']+)/gi,
  // `name: value` in a mapping on one line.
  /((?:pass(?:word|wd|phrase)?|secret|(?:api|access|secret)[_-]?key)["']?\s*:\s*)(?:"(?:[^"\\]|\\.)+"?|'(?:[^']|'')+'?|[^\s,}](?:[^,}]*[^\s,}])?)/gi,
  // An option, or a word of a rule, e.g. `--requirepass x` or `user admin insecure-password x`.
  /((?:\s--?[\w-]*(?:pass|masterauth)|^\s*user\s.*[\s-]password)\s+)(?:"[^"]*"|'[^']*'|[^\s-]\S*)/gi,
  // A password or its hash in a rule of an access control list, e.g. `user default on >secret`.
  /((?<=^\s*user\s.*\s)[>#])\S+/g,
  // An attribute in XML, e.g. `<nvpair name="passwd" value="x"/>`.
  new RegExp(String.raw`(\bname="${secretName}"\s+value=")[^"]+`, 'gi'),
];

function maskLine(line: string): string {
  if (harmlessLinePattern.test(line)) return line;
  const [, name, value] = secretSettingPattern.exec(line) ?? [];
  if (name !== undefined && value !== undefined) return harmlessValuePattern.test(value) ? line : `${name}$SECRET`;
  return maskSecrets(inlinePatterns.reduce((masked, pattern) => masked.replaceAll(pattern, '$1$PASSWORD'), line));
}

/** The patterns take quadratic time, so longer lines are cut at a space first, which leaves no part of a word. */
const maxLineLength = 600;
const maxKeyLineLength = 100;

const shorten = (line: string): string =>
  line.length <= maxLineLength ? line : `${line.slice(0, Math.max(0, line.lastIndexOf(' ', maxLineLength)))} …`;

/**
 * Returns a function that gives a line of a configuration file, by its index, with secrets masked. It needs the whole
 * file, because a line of a key or of a YAML block cannot be recognised alone. It masks too much rather than too
 * little.
 * @param isPrivate true if not all users may read the file. A single word in such a file counts as a secret
 */
export function createConfigurationMasker(
  path: string,
  lines: readonly string[],
  isPrivate: boolean,
): (index: number) => string {
  const content = lines.join('\n').trim();
  const isSingleWord = !/\s/.test(content) && !/^[\w.-]+=[^=]/.test(content);
  const isSecretFile = secretFilePattern.test(path) || (isPrivate && isSingleWord);
  let pemMask: string | null = null;
  let blockIndent: number | null = null;
  // For each line, the mask that replaces it as a whole, or null.
  const wholeMasks = lines.map((line) => {
    const pemLabel = /-----BEGIN ([A-Z\d ]{1,40})-----/.exec(line)?.[1];
    if (pemLabel !== undefined)
      pemMask = pemLabel.includes('PRIVATE') ? '$PRIVATE_KEY' : `$${pemLabel.replaceAll(' ', '_')}`;
    if (pemMask !== null) {
      const mask = pemMask;
      if (line.includes('-----END ')) pemMask = null;
      return mask;
    }
    if (line.trim() === '') return null;
    if (isSecretFile) return '$SECRET';
    const indent = line.length - line.trimStart().length;
    if (blockIndent !== null && indent > blockIndent) return `${line.slice(0, indent)}$SECRET`;
    blockIndent = line.length <= maxKeyLineLength && secretBlockPattern.test(line) ? indent : null;
    return null;
  });
  return (index) => {
    const line = lines[index] ?? '';
    return wholeMasks[index] ?? maskLine(shorten(line.replace(/\r$/, ''))) + (line.endsWith('\r') ? '\r' : '');
  };
}
