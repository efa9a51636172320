export const doubtTexts: Readonly<Record<string, string>> = {
  'the probe {0} fails, although the work that is counted is good':
    '집계되는 작업은 정상이지만 프로브 {0} 실행이 실패합니다',
  'its work has paused': '작업이 잠시 멈췄습니다',
  'hardly any of the work that is due has ended': '끝나야 할 작업이 거의 끝나지 않았습니다',
  'it has begun to log errors that it did not log before': '이전에 없던 오류를 로그에 남기기 시작했습니다',
  'since the change {0}, it keeps logging lines that it did not log before':
    '변경 {0} 이후 이전에 없던 로그를 계속 남깁니다',
  'since the change {0}, the inspection {1} prints something else': '변경 {0} 이후 점검 {1}의 출력이 달라졌습니다',
  'a probe fails': '프로브가 실패합니다',
  'new errors in its log': '로그에 새로운 오류가 있습니다',
  'it behaves differently since a change': '변경 이후 동작이 달라졌습니다',
  '{0} of those tokens for anomalies': '그중 이상 징후에 {0} 토큰',
  'Anomalies have used half of the model’s daily limit, so it is asked only about faults':
    '이상 징후에 모델의 일일 한도 절반을 사용했으므로 장애에 대해서만 모델에 묻습니다',
  'anomalies have used half of the model’s daily limit': '이상 징후에 모델의 일일 한도 절반을 사용했습니다',
};
