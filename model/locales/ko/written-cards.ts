/** How a written repair is shown to its approver. */
export const writtenCardTexts = {};
