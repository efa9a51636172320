/** Whether an approver must confirm a plan of this risk, by typing its id or with `--confirm` and `--plan`. */
export const needsConfirmation = (risk: string): boolean => risk === 'high' || risk === 'severe';

/** The command that approves such a plan without a terminal. */
export const confirmedApprovalCommand = (id: string, planHash: string): string =>
  `homeostat approve ${id} --plan ${planHash.slice(0, 12)} --confirm ${id}`;
