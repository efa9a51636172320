/** Keeping a repair, and faults that return. */
export const keepTexts = {};
