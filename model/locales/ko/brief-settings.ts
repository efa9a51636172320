/** Configuration files in the brief, and requests to a provider. */
export const briefSettingTexts = {};
