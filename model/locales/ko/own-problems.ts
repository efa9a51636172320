export const ownProblemTexts: Readonly<Record<string, string>> = {
  'the agent of {0} {1}': '{0} 에이전트: {1}',
  'is not working': '동작하지 않습니다',
  'rejects every API token': '모든 API 토큰을 거부합니다',
  'needs a new TLS certificate': '새 TLS 인증서가 필요합니다',
  'serves an expired TLS certificate': '만료된 TLS 인증서를 제공하고 있습니다',
  'is running out of disk space': '디스크 공간이 부족해지고 있습니다',
  'has an unsteady clock': '시계가 불안정합니다',
  'has lost its learned models': '학습한 모델을 잃었습니다',
  'does not run with its current configuration': '현재 설정으로 실행되고 있지 않습니다',
};
