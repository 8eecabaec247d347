import type { LabConfig } from '../../../shared/model/request.ts';
import { isSecret } from './is-secret.ts';
import { maskPasswords } from './mask-passwords.ts';
import { listSecretNames } from '../../../shared/model/secret-markers.ts';

/** What is shown in place of a secret. */
export const secretMask = '••••••';

/** Matches names that are only about a secret, e.g. `auth-token-ttl` or `password_encryption`. */
const aboutSecretName = /[_.-](?:ttl|expiry|timeout|encryption|file|path|dir)$/i;
/** Matches a switch. As a secret, it would be masked in every command that has the same word. */
const switchValue = /^(?:yes|no|on|off|true|false|)$/i;

/** Whether the value of a product's parameter must not be shown, by its name or because it contains a password. */
export function isSecretParameter(key: string, value: string): boolean {
  if (switchValue.test(value)) return false;
  const name = aboutSecretName.test(key) ? '' : key;
  // No shell reads the value, so a password that begins with `$` is no variable.
  const text = value.replaceAll('$', '%');
  return isSecret(name, value) || /pass$/i.test(name) || maskPasswords(text) !== text;
}

/** Returns a lab's `config` as it may be shown. */
export const maskConfig = (config: LabConfig): LabConfig =>
  Object.fromEntries(
    Object.entries(config).map(([key, value]) => [
      key,
      listSecretNames(value).length > 0 || isSecretParameter(key, value) ? secretMask : value,
    ]),
  );
