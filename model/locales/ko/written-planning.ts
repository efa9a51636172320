/** How the model writes a repair, or asks to read. */
export const writtenPlanningTexts = {};
