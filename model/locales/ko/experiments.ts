/** An undo as an experiment. */
export const experimentTexts = {
  'a dependency failed meanwhile, so nothing shows whether the undo helps: {0}':
    '그동안 의존 서비스에 장애가 있어 되돌리기의 효과를 알 수 없습니다: {0}',
  '{0} has finished no work since its restart, so the other replicas were not restarted':
    '{0}이(가) 재시작 후 작업을 끝내지 못해 다른 레플리카는 재시작하지 않았습니다',
  'a dependency of {0} has failed since the change: {1}': '변경 이후 {0}의 의존 서비스에 장애가 있었습니다: {1}',
  'no dependency of {0} has failed since the change': '변경 이후 {0}의 의존 서비스에 장애가 없었습니다',
  'more work fails at {0}: {1} since this plan, {2} before': '{0}에서 실패가 늘었습니다: 이 계획 이후 {1}, 이전 {2}',
  '{0} has logged {1} new errors, and {2} shows no good work since':
    '{0}에 새 오류 {1}건이 기록되었고, 그 뒤로 {2}에 정상 작업이 없습니다',
  'the added replicas of {0} are not ready': '{0}에 추가한 레플리카가 준비되지 않았습니다',
  'the work recovered only {0} s after the replicas were ready, so the fault may have passed by itself':
    '레플리카가 준비되고 {0}초가 지나서야 회복했으므로 장애가 저절로 끝났을 수 있습니다',
  'The agent makes no further trial until you have checked this change, and released its target:':
    '이 변경을 확인하고 대상의 보류를 해제할 때까지 에이전트는 더 시도하지 않습니다:',
  'the guard would refuse to take it back: {0}: {1}': '가드가 되돌리기를 거부할 것입니다: {0}: {1}',
  'no change is left that could not be taken back': '되돌리지 못한 변경이 남아 있지 않습니다',
  'a change of {0} could not be taken back; check it, and then run `{1}`':
    '{0}의 변경을 되돌리지 못했습니다. 확인한 뒤 `{1}`을(를) 실행하세요',
  'the undo helped': '되돌리기가 효과가 있었습니다',
  'the undo made it worse': '되돌린 뒤 더 나빠졌습니다',
  'the earlier state fails alike, so the change is not the cause':
    '이전 상태도 똑같이 실패하므로 이 변경은 원인이 아닙니다',
  'the unchanged replicas recovered too, so the change is not the cause':
    '바꾸지 않은 레플리카도 회복했으므로 이 변경은 원인이 아닙니다',
  'there was too little work to tell whether the undo helps': '처리량이 너무 적어 되돌리기의 효과를 알 수 없습니다',
  'no count of work shows the fault': '어떤 처리 건수에도 장애가 나타나지 않습니다',
  '{0}: {1} with the undo, {2} without': '{0}: 되돌린 쪽 {1}, 되돌리지 않은 쪽 {2}',
  '{0}: {1} of the changed replicas fail, and {2} did before': '{0}: 바꾼 레플리카 중 {1}개 실패, 이전에는 {2}개 실패',
  'the undo had reached only one replica; check that all run the same version':
    '레플리카 하나만 되돌린 상태였습니다. 모두 같은 버전인지 확인하세요',
  'it cost about {0} more failures in {1} s ({2})': '{1}초 동안 실패가 약 {0}건 늘었습니다({2})',
  'one replica of {0} goes first, if its work or readiness can be compared; if it does worse than the others, the agent restores the present state':
    '작업이나 준비 상태를 비교할 수 있으면 {0}의 레플리카 하나에 먼저 적용합니다. 다른 레플리카보다 나쁘면 에이전트가 현재 상태로 복원합니다',
  'if more work fails afterwards than in the minute before, the agent restores the present state':
    '이후 실패하는 작업이 직전 1분보다 많으면 에이전트가 현재 상태로 복원합니다',
  '{0} has tried going back, and did not find it better': '{0}에서 되돌려 보았으나 나아지지 않았습니다',
  '{0}; waived, because it takes back or ends a change that has begun':
    '{0}; 이미 시작한 변경을 되돌리거나 끝내는 것이므로 면제됩니다',
  'going back was tried, and not found better': '되돌려 보았으나 나아지지 않음',
  'automatic, if it makes things worse': '더 나빠지면 자동으로 실행',
};
