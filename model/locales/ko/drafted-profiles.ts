/** `profile new` and `init --learn`. */
export const draftedProfileTexts = {
  'draft commands and the missing profiles, with the model of --llm if given':
    '명령과 빠진 프로필의 초안을 작성합니다. --llm이 있으면 그 모델을 씁니다',
  'Asking the model about {0}.': '{0}에 대해 모델에 묻는 중입니다.',
  'No program lacks a profile.': '프로필이 없는 프로그램이 없습니다.',
  "Draft a profile from a workload's live metrics and log": '워크로드의 현재 메트릭과 로그로 프로필 초안을 작성합니다',
  'write NAME/profile.yaml here; default: profiles, beside the configuration':
    'NAME/profile.yaml을 쓸 폴더. 기본값: 설정 파일 옆의 profiles',
  'draft by convention alone, even if a model is configured': '모델이 설정되어 있어도 관례만으로 작성합니다',
  'To draft, {0} at {1} is sent redacted metrics, alert rules and log templates.':
    '초안 작성을 위해 {1}의 {0}에 민감 정보를 가린 메트릭, 알림 규칙, 로그 템플릿을 보냅니다.',
  'To draft, {0} at {1} is sent redacted metrics and alert rules.':
    '초안 작성을 위해 {1}의 {0}에 민감 정보를 가린 메트릭과 알림 규칙을 보냅니다.',
  'Drafted from live samples. Reference: docs/reference/rules/profiles.md':
    '실제 샘플로 작성한 초안입니다. 참고: docs/reference/rules/profiles.md',
  dropped: '제외',
  'now: {0}': '현재: {0}',
  '{0} (by the model)': '{0} (모델 작성)',
  'the model was not asked, because it did not answer about {0}':
    '모델이 {0}에 대해 응답하지 않아 다시 묻지 않았습니다',
  'Drafted by convention alone: {0}': '관례만으로 작성했습니다: {0}',
  'The model used {0} tokens.': '모델이 토큰 {0}개를 사용했습니다.',
  'None of the drafted rules passed its check, so no profile is written.':
    '검사를 통과한 항목이 없어 프로필을 쓰지 않습니다.',
  'Profile {0}, for {1}': '프로필 {0}, 대상: {1}',
  'homeostat doctor checks each source': 'homeostat doctor로 각 소스를 점검하세요',
  'no source shows a program named {0}': '어느 소스에도 {0} 프로그램이 없습니다',
  'next: restart the agent, which then reads it': '다음: 에이전트를 재시작하면 이 파일을 읽습니다',
  'next: add {0} to `profiles` in {1}, and restart the agent':
    '다음: {1}의 `profiles`에 {0}을(를) 추가하고 에이전트를 재시작하세요',
  'next: have its metrics scraped while it works, configure `llm`, or write a profile (docs/reference/rules/profiles.md)':
    '다음: 작업 중일 때 메트릭을 수집하거나, `llm`을 설정하거나, 프로필을 직접 작성하세요 (docs/reference/rules/profiles.md)',
  'mean {0}': '평균 {0}',
  'it has counted no good work': '정상 작업이 집계된 적이 없습니다',
  'it holds already, at {0}': '이미 성립합니다. 값: {0}',
  'it is {0}, not 1': '1이 아니라 {0}입니다',
  'whatever runs {0} counts as a data store': '{0}을(를) 실행하는 워크로드는 데이터 저장소로 취급합니다',
  '"{0}" is logged already': '"{0}"은(는) 이미 로그에 있습니다',
  'in none of {0} recent lines': '최근 {0}줄에 없음',
  'unchecked: no line was read': '검사하지 못함: 읽은 줄이 없습니다',
  'no image or executable identifies the program': '프로그램을 식별할 이미지나 실행 파일이 없습니다',
  'the program exports no {0}': '프로그램이 {0}을(를) 내보내지 않습니다',
  '{0} is not a counter': '{0}은(는) 카운터가 아닙니다',
  '{0} is not a gauge': '{0}은(는) 게이지가 아닙니다',
  'another profile reads {0}': '다른 프로필이 {0}을(를) 읽습니다',
  'it includes its failures; the agent counts such a pair without a profile':
    '실패가 포함된 값입니다. 이런 쌍은 프로필 없이도 집계됩니다',
  'it mixes up good and bad work': '정상 작업과 실패한 작업을 혼동합니다',
  'acknowledgements and health checks are no work': '수신 확인과 헬스 체크는 작업이 아닙니다',
  '{0}/s; failures are not counted': '초당 {0}건, 실패는 집계되지 않음',
  '{0}/s good, {1}/s bad': '초당 정상 {0}건, 실패 {1}건',
  'most work would be bad: {0}': '대부분의 작업이 실패로 집계됩니다: {0}',
  'its limit is not constant': '한도가 일정하지 않습니다',
  'its help text describes a peak, not a limit': '도움말에 따르면 한도가 아니라 최고값입니다',
  'it mixes up what is used and what is free': '사용량과 여유량이 뒤바뀌었습니다',
  'it is left to `findLimits`, which knows more of it': '더 많은 것을 아는 `findLimits`에 맡깁니다',
  'its bad values do not fit those that the label has': '실패 값이 이 레이블의 값과 맞지 않습니다',
  'no limit is set': '한도가 설정되어 있지 않습니다',
  '{0} used of {1}': '{1} 중 {0} 사용',
  'it is full already, or that is not its limit: {0}': '이미 가득 찼거나 올바른 한도가 아닙니다: {0}',
  'no such value yet': '아직 해당 값이 없음',
  'it holds what may be a secret or an address': '비밀 값이나 주소일 수 있는 내용이 있습니다',
  'a draft cannot say this': '초안에 넣을 수 없는 내용입니다',
  'an earlier claim has its place': '앞선 항목과 겹칩니다',
  '{0}, bad: {1}': '{0}, 실패: {1}',
  "A drafted profile names this fault. Check the evidence against the program's manual.":
    '프로필 초안에 정의된 장애입니다. 근거를 프로그램 설명서와 대조하세요.',
  'The metrics of {0} were not read: {1}': '{0}의 메트릭을 읽지 못했습니다: {1}',
  'the values of {0} may be secrets, and are not read': '{0}의 값은 비밀일 수 있어 읽지 않습니다',
  'a program that evicts may be meant to fill its memory':
    '항목을 축출하는 프로그램은 메모리가 가득 차는 것이 정상일 수 있습니다',
};
