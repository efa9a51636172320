export const modelMoveTexts = {
  'the model may use only these actions: {0}': '모델은 다음 조치만 쓸 수 있습니다: {0}',
  'an undo needs the id of a change that the model has read': '되돌리려면 모델이 읽은 변경의 ID가 필요합니다',
  'a target must be the KIND/ID of something that the model has read within its scope':
    '대상은 모델이 허용 범위 안에서 읽은 항목의 KIND/ID여야 합니다',
  '{0} is a data store or must run once, so a model may not change its number of replicas':
    '{0}: 데이터 저장소이거나 하나만 실행해야 하므로 모델이 레플리카 수를 바꿀 수 없습니다',
  'Blames: {0}': '지목한 대상: {0}',
  'Blames the change {0}': '지목한 변경: {0}',
  'the language model chose it': '언어 모델이 선택했습니다',
  'it changes nothing': '아무것도 바꾸지 않습니다',
  'the policy lets it run unattended': '정책상 무인으로 실행할 수 있습니다',
  'it needs an approval': '승인이 필요합니다',
  'undo {0}: create the deleted {1} again': '{0} 되돌리기: 삭제된 {1} 다시 만들기',
  'undo {0} on {1} ({2})': '{1}의 {0} 되돌리기({2})',
  'roll back {0} to its previous version': '{0}을(를) 이전 버전으로 롤백',
  'start the stopped replicas of {0}': '{0}의 중지된 레플리카 시작',
  'restart only the replica {0}': '레플리카 {0}만 재시작',
  'restart {0}': '{0} 재시작',
  'scale {0} to {1} replicas': '{0}을(를) 레플리카 {1}개로 확장',
  'raise the memory limit of {0} to {1} MiB': '{0}의 메모리 한도를 {1} MiB로 상향',
  'raise the CPU limit of {0} to {1} cores': '{0}의 CPU 한도를 {1}코어로 상향',
  'run the owner’s action {0} on {1}': '{1}에 소유자의 조치 {0} 실행',
  'follow the playbook {0}: {1}': '플레이북 {0} 따르기: {1}',
  'wait, and look again in a minute': '기다렸다가 1분 뒤에 다시 확인',
  'hand over to a person': '담당자에게 넘기기',
  'the language model expects it to do harm': '언어 모델은 이 조치가 해를 끼칠 것으로 봅니다',
  'the language model advises against any other action': '언어 모델이 다른 조치를 권하지 않습니다',
  'the model chose: {0}': '모델의 선택: {0}',
  'another plan for this incident comes first': '이 인시던트의 다른 계획이 먼저입니다',
  'work is still harmed, and a newer cause points to {0}':
    '작업이 여전히 피해를 입고 있으며, 새로 밝혀진 원인은 {0}을(를) 가리킵니다',
  'most of the application needs {0}, and it still serves':
    '애플리케이션 대부분이 {0}을(를) 필요로 하며, 이 서버는 아직 요청을 처리하고 있습니다',
  'this repaired the same symptoms in {0} on {1}; successes so far: {2}':
    '{1}에 {0}에서 같은 증상을 이 조치로 복구했습니다. 지금까지 성공: {2}',
  'repair that the model chose': '모델이 선택한 복구',
  'a wrong setting': '잘못된 설정',
  'a client that holds a lock': '잠금을 쥐고 있는 클라이언트',
  'a release that must not be undone': '되돌리면 안 되는 릴리스',
  'a healthy application': '정상 애플리케이션',
  'the model got {0} of {1} built-in briefs right (slowest reply: {2} s, tokens in all: {3})':
    '모델이 내장 브리프 {1}개 중 {0}개를 맞혔습니다(가장 느린 응답: {2}초, 전체 토큰: {3})',
  'it chose a wrong action': '잘못된 조치를 선택했습니다',
  'it missed the culprit or the cure': '원인 대상이나 해결책을 놓쳤습니다',
  'raise llm.planTimeout, or lower llm.reasoningEffort': 'llm.planTimeout을 늘리거나 llm.reasoningEffort를 낮추세요',
  'the server did not answer, which says nothing about the model; check its quota and its log, and try again':
    '서버가 응답하지 않았으며 이는 모델의 성능과 무관합니다. 할당량과 로그를 확인한 뒤 다시 시도하세요',
  'choose a more capable model, or remove llm.plans so that the rules plan':
    '더 유능한 모델을 선택하거나, 규칙이 계획하도록 llm.plans를 제거하세요',
  'the language model named a risk of this repair in {0}; `homeostat breaker reset {1}` clears it':
    '언어 모델이 {0}에서 이 복구의 위험을 지적했습니다. `homeostat breaker reset {1}`로 해제할 수 있습니다',
  'the model may not plan, because llm.plans is not set': 'llm.plans가 설정되지 않아 모델이 계획할 수 없습니다',
  'the model plans no repair by itself, because llm.plans is not true':
    'llm.plans가 true가 아니므로 모델이 스스로 복구를 계획하지 않습니다',
  'read in docs/guides/language-model.md what a brief contains, and then set llm.plans: true':
    'docs/guides/language-model.md에서 브리프에 담기는 내용을 확인한 뒤 llm.plans: true로 설정하세요',
};
