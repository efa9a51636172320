export const commandDraftTexts: Readonly<Record<string, string>> = {};
