/**
 * These settings come from a file that other users cannot read. The fields that may hold a password have a placeholder,
 * so every report and finding can show them. Only the check itself asks for the real values.
 */
export type Concealable<Settings> = Settings & { readonly real?: Settings };

/** The placeholder is not `***`, because muster warns of a `*` in a name. */
export const placeholder = '…';

export function realOf<Settings>(settings: Concealable<Settings>): Settings {
  return settings.real ?? settings;
}

/**
 * Returns the settings with `shown` in place of the real values, which stay available in `real`. `contains` is always
 * concealed, because it may be a token.
 */
export function concealed<Settings extends { readonly contains?: string | undefined }>(
  real: Settings,
  shown: Partial<Settings> = {},
): Concealable<Settings> {
  return { ...real, ...shown, ...(real.contains !== undefined && { contains: placeholder }), real };
}
