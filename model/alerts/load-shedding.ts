/**
 * What the agent gives up when it is short of memory or CPU, in this order. Detection, running repairs, paging, STOP and
 * `/healthz` are never shed.
 */
export const shedOrder = ['forecasts', 'inspections', 'planning'] as const;
export type ShedWork = (typeof shedOrder)[number];
