export const predictedLeakTexts: Readonly<Record<string, string>> = {
  '{0} uses ever more {1}': '{0}의 {1} 사용량이 계속 늘어납니다',
  '{0} may run out of {1}': '{0}의 {1}이(가) 고갈될 수 있습니다',
  '{0} has grown by {1}': '{0}이(가) {1}만큼 늘었습니다',
  'its connections with {0} have grown by {1}': '{0}과(와)의 연결이 {1}개 늘었습니다',
  'the process {0} has taken {1} more': '프로세스 {0}이(가) {1}만큼 더 사용했습니다',
  '{0} fell from {1} % to {2} % of the limit': '{0}이(가) 한도의 {1} %에서 {2} %로 줄었습니다',
  'the limit is its setting {0}': '한도는 설정 {0}입니다',
  'the limit is {0} in {1}': '한도는 {1}의 {0}입니다',
  'the limit is the default of {0}': '한도는 {0}의 기본값입니다',
  'it is not known whether work fails at that limit, so nobody is paged':
    '그 한도에서 작업이 실패하는지 알 수 없으므로 아무도 호출하지 않습니다',
  'no limit is known, so nobody is paged': '알려진 한도가 없으므로 아무도 호출하지 않습니다',
  'no limit is known': '알려진 한도 없음',
  'If work fails at that limit, say so in a profile or a gauge. The agent then pages in time.':
    '그 한도에서 작업이 실패한다면 프로필이나 게이지에 명시하세요. 그러면 에이전트가 제때 호출합니다.',
  'Check whether this is a leak. If work fails at some level, add a gauge with that limit.':
    '누수인지 확인하세요. 특정 수준에서 작업이 실패한다면 그 한도를 가진 게이지를 추가하세요.',
  'Restart the client {0} before then, and make it close or reuse its connections.':
    '그 전에 클라이언트 {0}을(를) 재시작하고, 연결을 닫거나 재사용하도록 고치세요.',
  'The growth has returned, so it is a defect in {0} to fix at its source.':
    '증가가 재발했으므로 {0}의 결함이며 근본 원인을 고쳐야 합니다.',
  'the growth has stopped': '증가가 멈췄습니다',
  'it is growing again, and will reach the limit in about {0}': '다시 늘고 있으며 약 {0} 후 한도에 도달합니다',
  'it is too early to tell whether the growth has stopped; the agent reports if it returns':
    '증가가 멈췄는지 판단하기에는 이릅니다. 재발하면 에이전트가 알립니다',
  'the leak in {0} has returned after a repair, so it is a defect to fix at its source':
    '복구 후에도 {0}의 누수가 재발했으므로 근본 원인을 고쳐야 할 결함입니다',
  'the usage has not fallen': '사용량이 줄지 않았습니다',
  'only the language model says that work fails at this limit; confirm that with homeostat review':
    '이 한도에서 작업이 실패한다는 것은 언어 모델의 판단일 뿐입니다. homeostat review로 확인하세요',
  'no growth toward a limit is measured now': '지금은 한도를 향한 증가가 측정되지 않습니다',
  '{0} nears a limit at which work fails': '{0}이(가) 작업이 실패하는 한도에 접근하고 있습니다',
  'nothing says that work fails at the limit of {0}': '{0}의 한도에서 작업이 실패한다는 근거가 없습니다',
  'the usage follows the load, which a restart does not lower':
    '사용량이 부하를 따르며, 재시작해도 부하는 줄지 않습니다',
  'a restart frees nothing on a volume': '재시작해도 볼륨의 공간은 확보되지 않습니다',
  'only its own metrics suggest that {0} holds the connections':
    '{0}이(가) 연결을 점유한다는 것은 그 자신의 메트릭으로 추정한 것일 뿐입니다',
  '{0} consumes what {1} runs out of': '{1}에서 고갈되는 리소스를 {0}이(가) 소비합니다',
  '{0} is not what consumes the resource of {1}': '{1}의 리소스를 소비하는 것은 {0}이(가) 아닙니다',
  'it raises the limit that {0} nears': '{0}이(가) 접근 중인 한도를 높입니다',
  'it does not raise the limit that {0} nears': '{0}이(가) 접근 중인 한도를 높이지 않습니다',
  'no work is seen to wait in {0}': '{0}에서 대기 중인 작업이 보이지 않습니다',
  'work that waits in {0} would be lost: {1}': '{0}에서 대기 중인 작업이 유실됩니다: {1}',
  'a failure of {0} was prevented at most once in the last 24 h':
    '지난 24시간 동안 {0}의 장애를 예방한 것은 최대 한 번입니다',
  'a failure of {0} was already prevented twice in 24 h ({1}); fix the leak at its source':
    '24시간 동안 {0}의 장애를 이미 두 번 예방했습니다({1}). 누수의 근본 원인을 고치세요',
  'the engine can run a second replica of {0}': '엔진이 {0}의 두 번째 레플리카를 실행할 수 있습니다',
  'it prevents a predicted failure': '예측된 장애를 예방합니다',
  'it may not prevent the failure alone': '승인 없이 장애를 예방할 수 없습니다',
  'NOT WATCHED': '감시하지 않는 항목',
  'Not watched': '감시하지 않는 항목',
  'these can run out without a warning': '경고 없이 고갈될 수 있습니다',
};
