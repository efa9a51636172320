export const preventionTexts: Readonly<Record<string, string>> = {
  '{0}; with its {1}, a rollout does not end the old replica first':
    '{0}. {1} 설정에서는 롤아웃이 기존 레플리카를 먼저 종료하지 않습니다',
  'a second replica of {0} would repeat its scheduled work; if it can run several, label it {1}':
    '{0}의 두 번째 레플리카는 예약된 작업을 중복 실행합니다. 여러 개를 실행할 수 있다면 {1} 레이블을 붙이세요',
  '{0} holds data, which a second replica would share or lack; if it can run several, label it {1}':
    '{0}에는 데이터가 있어 두 번째 레플리카가 이를 함께 쓰거나 데이터 없이 실행됩니다. 여러 개를 실행할 수 있다면 {1} 레이블을 붙이세요',
  'it runs as late as is safe, because the growth may still level off':
    '증가가 멈출 수도 있으므로 안전한 범위에서 최대한 늦게 실행합니다',
  '{0} is not known to tolerate a second replica; declare that with the label {1} or `limits.allowSurge: [{0}]`':
    '{0}이(가) 두 번째 레플리카를 허용하는지 알 수 없습니다. 레이블 {1} 또는 `limits.allowSurge: [{0}]`로 선언하세요',
  'the owner of {0} has declared that it must not run a second replica':
    '{0}의 소유자가 두 번째 레플리카를 실행하면 안 된다고 선언했습니다',
  '{0} holds data, so a second replica cannot stand in for it':
    '{0}은(는) 데이터를 보관하므로 두 번째 레플리카가 대신할 수 없습니다',
  '{0} is declared to tolerate a second replica': '{0}은(는) 두 번째 레플리카를 허용한다고 선언되어 있습니다',
  '{0} has run several replicas before': '{0}은(는) 이전에 여러 레플리카로 실행된 적이 있습니다',
  'the volume would have {0} MiB; `limits.volumeMax` is {1} MiB':
    '볼륨이 {0} MiB가 됩니다. `limits.volumeMax`는 {1} MiB입니다',
  'nothing; it goes ahead when it is due': '필요 없음. 실행 시점이 되면 진행됩니다',
  'a higher limits.volumeMax in the policy': '정책의 limits.volumeMax 상향',
  'the plan is not due yet': '아직 계획의 실행 시점이 아닙니다',
  'the workload is not known to tolerate a second replica': '워크로드가 두 번째 레플리카를 허용하는지 알 수 없습니다',
  'the volume would exceed the size that the policy allows': '볼륨이 정책에서 허용하는 크기를 넘게 됩니다',
  'Start a second replica, restart the only one before its leak reaches the limit, then remove the second':
    '두 번째 레플리카를 시작하고, 누수가 한도에 이르기 전에 유일한 레플리카를 재시작한 뒤 두 번째를 제거',
  'a restart has no inverse; the second replica is removed': '재시작은 되돌릴 수 없으며 두 번째 레플리카는 제거됩니다',
  'Restart a worker that leaks, before it reaches its limit': '누수가 있는 워커를 한도에 이르기 전에 재시작',
};
