/** More patterns for the names of settings whose values are secrets, separated by commas or spaces. */
export const SENSITIVE_KEYS_SETTING = 'hadoop.security.sensitive-config-keys';

/** HDFS's default for that setting. */
const USUAL = [
  /secret$|password$|credential$|keystore\.pass$|secret\.?key|account\.key|oauth.*(?:secret|password|token)/i,
  /fs\.(?:azure|adl)\.oauth2|fs\.s3a\..*(?:encryption|session\.(?:key|token))|fs\.gs\.(?:encryption|proxy|auth)/i,
];

/**
 * Whether the value of a setting must stay hidden (ConfigRedactor).
 * @param more the value of {@link SENSITIVE_KEYS_SETTING}
 */
export function isSecretSetting(name: string, more = ''): boolean {
  const patterns = more.split(/[,\s]+/).filter((pattern) => pattern !== '');
  return USUAL.some((usual) => usual.test(name)) || patterns.some((pattern) => matches(pattern, name));
}

/** The names of those properties whose values are secrets, or URLs with a password. */
export function findSecretSettings(properties: Readonly<Record<string, string>>): string[] {
  return Object.entries(properties)
    .filter(
      ([name, value]) =>
        isSecretSetting(name, properties[SENSITIVE_KEYS_SETTING]) || redactUrlPassword(value) !== value,
    )
    .map(([name]) => name);
}

function matches(pattern: string, name: string): boolean {
  try {
    return new RegExp(pattern, 'i').test(name);
  } catch {
    // Only Java understands this pattern, so the value is hidden to be safe.
    return true;
  }
}

/** Hides the password of a URL, also of one that is malformed or part of a longer text. Other texts stay as they are. */
export function redactUrlPassword(url: string): string {
  return url.replace(/(:\/\/[^:/]*:).*@/s, '$1***@').replace(/([?&;]\w*password=)[^&]*/gi, '$1***');
}
