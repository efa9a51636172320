/** Delivery of pages, muting, and the limits on advice. */
export const paging: Readonly<Record<string, string>> = {
  'the plan that the model preferred did not start in time; the rules decide again':
    '모델이 선호한 계획이 제때 시작되지 않아 규칙이 다시 결정함',
};
