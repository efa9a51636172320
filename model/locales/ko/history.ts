export const historyTexts: Readonly<Record<string, string>> = {
  'there are older incidents: add --before {0}, or --all':
    '더 오래된 장애가 있습니다: --before {0} 또는 --all을 추가하세요',
  'how many resolved incidents (default: 100)': '표시할 해결된 장애 수(기본값: 100)',
  'only resolved incidents older than this one': '이 장애보다 오래된 해결된 장애만',
  'every incident in the journal': '저널의 모든 장애',
  Confirmed: '확인됨',
  Unconfirmed: '확인되지 않음',
  '{0} before the on-call was paged': '{0}건은 온콜 호출보다 먼저',
  'Possible misses': '놓쳤을 가능성',
  'Ran out without a warning': '경고 없이 고갈됨',
  '{0} without any incident': '{0}건은 장애로 보고되지 않음',
  'Misses: OOM kills without an incident': '놓침: 장애로 보고되지 않은 OOM 종료',
  'killed at': '종료 시각',
  'It would have paged': '호출했을 시점',
  'what followed': '이후 경과',
  'In {0} it would have reported {1}: {2} confirmed, {3}, {4} unconfirmed.':
    '{0} 동안 {1}을 보고했을 것입니다: 확인됨 {2}건, {3}, 확인되지 않음 {4}건.',
  'Possible misses: {0} of the {1} that the on-call received. Ran out without a warning: {2}.':
    '놓쳤을 가능성: 온콜이 받은 {1} 중 {0}건. 경고 없이 고갈됨: {2}건.',
  'It was first in {0} of the {1} that also paged the on-call; the median alert came {2}.':
    '온콜도 호출된 {1}건 중 {0}건에서 더 빨랐습니다. 알림 시점의 중앙값: {2}.',
  'It ran out, as predicted.': '예측대로 고갈되었습니다.',
  'It ran out without a warning.': '경고 없이 고갈되었습니다.',
  'Instances were down.': '인스턴스가 중단되었습니다.',
  'A failure was observed.': '장애가 관측되었습니다.',
  'It did not run out as predicted.': '예측과 달리 고갈되지 않았습니다.',
  'A page about the same subject confirms it.': '같은 대상에 대한 호출로 확인되었습니다.',
  'No failure was observed.': '관측된 장애가 없습니다.',
  'It peaked at {0} % of the limit, and was last at {1} %.': '최고치는 한도의 {0} %, 마지막 값은 {1} %였습니다.',
  'Not counted, as no page about this subject: {0}.': '이 대상에 대한 호출이 아니어서 제외: {0}.',
  'instances down': '중단된 인스턴스',
};
