import { maskSecrets } from './mask-secrets.ts';

/** Matches the paths of files in which every line is a secret. */
const secretFilePattern =
  /(?:\/(?:g?shadow|userlist\.txt|known-hosts)|netrc|htpasswd|keyring|keytab|[/._-](?:auth|priv|api)?key|(?:secret|token|credential|password)s?(?:\.txt)?|(?<!^\/etc\/|pam\.d\/\w*)passwd|\.pw)$|\/(?:secrets?|private)\//i;
/** The end of the name of a setting whose value is a secret, e.g. `requirepass`, `masterauth` or `DB_PASSWORD`. */
const secretName = String.raw`[\w.-]*(?:pass(?:word|wd|phrase)?s?|pwd|secrets?|token|credentials?|auth|psk|key)`;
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
/** Matches a YAML key whose secret value is on the following lines. Group 1 is its indentation. */
const secretBlockPattern = new RegExp(String.raw`^(\s*)(?:- )?${secretName}:\s*(?:[|>][+-]?\s*)?$`, 'i');

/** Secrets within a line, each with the text before it as group 1. */
const inlinePatterns = [
  // A line of libpq's password file: host, port, database, user and password.
  /^((?:[^:\\\s]|\\.)+:(?:\d+|\*):(?:(?:[^:\\]|\\.)*[^\d:](?:[^:\\]|\\.)*:)(?:[^:\\]|\\.)+:)(?!\/[^:]*:\/|\s*$).+/g,
  // `name=value` or `name: value`, also in a quoted connection string, whose own quotes are doubled.
  /((?:pass(?:word|wd|phrase)?|pwd|secret|(?:master|cli_)auth)["']?\s*[=:]\s*)(?:''.+?''|"(?:[^"\\]|\\.)+"|'[^']+'|[^\s"',}]+)/gi,
  // An option, or a word of a rule, e.g. `--requirepass x` or `user admin insecure-password x`.
  /((?:\s--?[\w-]*(?:pass|masterauth)|^\s*user\s.*[\s-]password)\s+)(?:"[^"]*"|'[^']*'|[^\s-]\S*)/gi,
  // `user:password` after an option, as for curl.
  /(\s(?:-u|--user)[\s=]+["']?[^\s:]+:)[^\s"']+/g,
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
const maxLineLength = 1000;

const shorten = (line: string): string =>
  line.length <= maxLineLength ? line : `${line.slice(0, Math.max(0, line.lastIndexOf(' ', maxLineLength)))} …`;

/**
 * Masks the secrets in a configuration file, and returns one line for each of its lines. It needs the whole file,
 * because a line of a key or of a YAML block cannot be recognised alone. It masks too much rather than too little.
 * @param isPrivate true if not all users may read the file. A single word in such a file counts as a secret
 */
export function maskConfiguration(path: string, lines: readonly string[], isPrivate: boolean): readonly string[] {
  const isSingleWord = /^\S+$/.test(lines.join('\n').trim()) && !/^[^=:]+[=:][^=]/.test(lines.join('').trim());
  const isSecretFile = secretFilePattern.test(path) || (isPrivate && isSingleWord);
  let pemMask: string | null = null;
  let blockIndent: number | null = null;
  return lines.map((line) => {
    const pemLabel = /-----BEGIN ([A-Z\d ]+)-----/.exec(line)?.[1];
    if (pemLabel !== undefined)
      pemMask = pemLabel.includes('PRIVATE') ? '$PRIVATE_KEY' : `$${pemLabel.replaceAll(' ', '_')}`;
    if (pemMask !== null) {
      const mask = pemMask;
      if (line.includes('-----END ')) pemMask = null;
      return mask;
    }
    if (line.trim() === '') return line;
    if (isSecretFile) return '$SECRET';
    const indent = line.length - line.trimStart().length;
    if (blockIndent !== null && indent > blockIndent) return `${line.slice(0, indent)}$SECRET`;
    const shortLine = shorten(line.replace(/\r$/, ''));
    blockIndent = secretBlockPattern.exec(shortLine)?.[1]?.length ?? null;
    return maskLine(shortLine) + (line.endsWith('\r') ? '\r' : '');
  });
}
