export const historyTexts: Readonly<Record<string, string>> = {
  'there are older incidents: add --before {0}, or --all':
    '더 오래된 장애가 있습니다: --before {0} 또는 --all을 추가하세요',
  'how many resolved incidents (default: 100)': '표시할 해결된 장애 수(기본값: 100)',
  'only resolved incidents older than this one': '이 장애보다 오래된 해결된 장애만',
  'every incident in the journal': '저널의 모든 장애',
};
