/**
 * The settings of a prerequisite from a muster.yaml that other users cannot read. Fields that may hold a password
 * contain a placeholder, so reports can show them safely. Only the check itself reads the true values, from `real`.
 */
type ConcealableSettings<Settings> = Settings & { readonly real?: Settings };

/**
 * Reports show this text in place of a secret. It is not `***`, because muster would take that for a wildcard in a name
 * and warn.
 */
export const secretPlaceholder = '…';

export function revealSecretSettings<Settings>(settings: ConcealableSettings<Settings>): Settings {
  return settings.real ?? settings;
}

/**
 * Returns a copy of a prerequisite's settings in which the harmless values of `shown` replace the secret ones. The
 * originals stay in `real`. The pattern of `contains:` is always hidden, because it may be an access token.
 */
export function concealSecretSettings<Settings extends { readonly contains?: string | undefined }>(
  real: Settings,
  shown: Partial<Settings> = {},
): ConcealableSettings<Settings> {
  return { ...real, ...shown, ...(real.contains !== undefined && { contains: secretPlaceholder }), real };
}
