// biome-ignore lint/suspicious/noControlCharactersInRegex: a colour code begins with the escape character
const colourCodes = /\u001b\[[\d;]*m/g;

/** Removes the codes with which a program colours its output. Other escape sequences stay, and are escaped for display. */
export const withoutColourCodes = (text: string): string => text.replace(colourCodes, '');
