/** How the engines check and run the steps of a written repair. */
export const writtenStepTexts = {};
