export const reviewTexts: Readonly<Record<string, string>> = {};
