export const commandRunTexts: Readonly<Record<string, string>> = {};
