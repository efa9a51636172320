/** `homeostat review`, and the hints that lead to it. */
export const reviewTexts = {
  '{0}: No work is counted until you accept a probe in the review.':
    '{0}: 검토에서 프로브를 수락하기 전에는 작업이 집계되지 않습니다.',
  Replicas: '복제본',
  one: '하나',
  Effects: '영향',
  'it needs {0}, and {1} cannot be read': '{0}이(가) 필요하지만 {1}을(를) 읽을 수 없습니다',
  'Trying it once.': '한 번 시험합니다.',
  'all that run': '실행 중인 전체',
  'not stated, so it is taken to interrupt work': '명시되지 않아 작업을 중단시키는 것으로 간주합니다',
  'it interrupts work': '작업을 중단시킴',
  'it stops work until it is undone': '되돌릴 때까지 작업을 멈춤',
  'it holds work back': '작업을 보류시킴',
  'it lets work go on that was held back': '보류된 작업을 다시 진행시킴',
  'it destroys data': '데이터를 파괴함',
  'it costs money': '비용이 발생함',
  'Offered for': '제안 대상',
  'it interrupts nothing': '아무것도 중단시키지 않음',
  'Review the drafts now? Nothing runs before you accept it.':
    '지금 초안을 검토할까요? 수락하기 전에는 아무것도 실행되지 않습니다.',
  'the role of {0} is undecided, because {1}; set it with homeostat review':
    '{0}의 역할이 정해지지 않았습니다. 이유: {1}. homeostat review 명령으로 정하세요',
  'a model drafted the profile {0}; accept it with homeostat review':
    '프로필 {0}은(는) 모델이 작성한 초안입니다. homeostat review 명령으로 수락하세요',
  '{0} is not probed. If a GET of it changes nothing, accept it with homeostat review, or use {1}.':
    '{0}은(는) 프로브하지 않습니다. GET 요청으로 바뀌는 것이 없다면 homeostat review 명령으로 수락하거나 {1}을(를) 쓰세요.',
  'To probe what users request of {0}, run homeostat review, or use {1}.':
    '사용자가 {0}에 요청하는 경로를 프로브하려면 homeostat review 명령을 실행하거나 {1}을(를) 쓰세요.',
  "Check the model's claims with homeostat review. Until then, this profile only counts work, and no unattended repair rests on it.":
    '모델의 주장을 homeostat review로 확인하세요. 그 전까지 이 프로필은 작업 수만 세며, 무인 복구의 근거가 되지 않습니다.',
  'It asks first, because it may delete something. Only a review in a terminal can change that.':
    '무언가를 삭제할 수 있으므로 먼저 승인을 요청합니다. 터미널에서 검토할 때만 바꿀 수 있습니다.',
  'It asks first, because its draft does not advise otherwise.':
    '초안이 무인 실행을 권하지 않으므로 먼저 승인을 요청합니다.',
  'Its earlier acceptance stays in force.': '이전의 수락은 그대로 유효합니다.',
  'The model has corrected it, and the new text waits for review.': '모델이 수정했으며, 새 내용은 검토를 기다립니다.',
  'Corrections by the model: {0}.': '모델의 수정 횟수: {0}.',
  'Commands that may run inside the application, once `homeostat review` has accepted them.':
    '`homeostat review`에서 수락한 뒤에 애플리케이션 안에서 실행할 수 있는 명령입니다.',
  'the file {0}': '파일 {0}',
  'the key {0} of the Secret {1}': 'Secret {1}의 키 {0}',
  'the installed agent needs a Secret for {0}': '설치된 에이전트에는 {0}을(를) 담은 Secret이 필요합니다',
  'its text has changed since it was shown': '표시한 뒤에 내용이 바뀌었습니다',
  'nothing is tried under the emergency stop': '비상 정지 중에는 아무것도 시험하지 않습니다',
  'it failed': '실패했습니다',
  'It was not tried, because only the installed agent can read its Secret. Run `homeostat doctor` there.':
    '설치된 에이전트만 Secret을 읽을 수 있어 시험하지 않았습니다. 그곳에서 `homeostat doctor`를 실행하세요.',
  'the policy would not load with its rule: {0}': '이 규칙을 넣으면 정책을 읽을 수 없습니다: {0}',
  'the agent has not read the new policy, and the old one would let it run alone':
    '에이전트가 새 정책을 아직 읽지 않았고, 이전 정책은 무인 실행을 허용합니다',
  'The repair {0} needs {1}, which is not accepted.': '복구 {0}에는 {1}이(가) 필요하지만 수락되지 않았습니다.',
  'Accept, edit or reject drafted commands, paths, profiles and roles':
    '명령, 경로, 프로필, 역할의 초안을 수락, 편집 또는 거절합니다',
  'print what waits, and what is accepted': '검토를 기다리는 항목과 수락된 항목을 출력합니다',
  'accept these entries': '이 항목들을 수락합니다',
  'for benchmarks: accept every command, path and profile unread':
    '벤치마크용: 모든 명령, 경로, 프로필을 읽지 않고 수락합니다',
  'let the accepted repairs run alone if their draft advises it and they delete nothing':
    '초안이 권하고 아무것도 삭제하지 않는 복구는 수락할 때 무인 실행을 허용합니다',
  'set a role: worker, gateway, storage, broker or coordinator':
    '역할을 정합니다: worker, gateway, storage, broker 또는 coordinator',
  'withdraw these entries': '이 항목들을 철회합니다',
  'first draft commands for these services; default: all': '먼저 이 서비스들의 명령 초안을 작성합니다. 기본값: 전체',
  'New drafts: {0}. None runs before it is accepted.': '새 초안: {0}개. 수락하기 전에는 실행되지 않습니다.',
  'Nothing new was drafted.': '새로 작성된 초안이 없습니다.',
  'Without `llm`, only programs that a profile knows get drafts.':
    '`llm`이 없으면 프로필이 아는 프로그램만 초안을 받습니다.',
  'Asking {0} to correct {1}. It is sent the redacted output.':
    '{0}에 {1}의 수정을 요청합니다. 민감 정보를 가린 출력이 전송됩니다.',
  'Asking {0} to correct {1}.': '{0}에 {1}의 수정을 요청합니다.',
  'The file has changed meanwhile, so your edit was not saved.':
    '그사이 파일이 바뀌어 편집 내용을 저장하지 않았습니다.',
  'edit again': '다시 편집',
  'discard the edit': '편집 버리기',
  'the name cannot be changed here': '여기서는 이름을 바꿀 수 없습니다',
  'Path, such as /orders (Enter to keep it):': '경로(예: /orders, 그대로 두려면 Enter):',
  "Secret that holds {0}, in the agent's namespace, as NAME/KEY (Enter to go back):":
    '에이전트의 네임스페이스에서 {0}을(를) 담은 Secret, NAME/KEY 형식(돌아가려면 Enter):',
  'Path of a file that holds {0}, not the value itself (Enter to go back):':
    '{0}을(를) 담은 파일의 경로. 값 자체는 입력하지 마세요(돌아가려면 Enter):',
  'Write it like {0}.': '{0}처럼 쓰세요.',
  'There is no such file.': '그런 파일이 없습니다.',
  'text {0}': '텍스트 {0}',
  Runs: '실행',
  'default: {0}': '기본값: {0}',
  'a number from {0} to {1}': '{0}부터 {1}까지의 숫자',
  'the id of an entity of the kind {0}': '{0} 종류인 엔터티의 ID',
  'any number': '임의의 숫자',
  'any name': '임의의 이름',
  'a number that {0} has just printed': '{0}이(가) 방금 출력한 숫자',
  'an id that {0} has just printed': '{0}이(가) 방금 출력한 ID',
  "its workload's state": '워크로드의 상태',
  'every {0}': '{0}마다',
  'may take at most {0}': '최대 {0} 동안 실행',
  Parameter: '매개변수',
  Credential: '자격 증명',
  Timing: '시간',
  Advice: '권고',
  'ask first': '먼저 승인 요청',
  'may run unattended': '무인 실행 가능',
  'Drafted by': '작성자',
  'a model, which read logs that outsiders can write': '외부인이 쓸 수 있는 로그를 읽은 모델',
  '{0}, container {1}': '{0}, 컨테이너 {1}',
  "{0}, as the container's own user": '{0}, 컨테이너의 기본 사용자로',
  '{0}, as the user {1}': '{0}, 사용자 {1}(으)로',
  Deletes: '삭제',
  'nothing, as its author claims': '없음(작성자의 주장)',
  'MAY DELETE': '삭제 가능',
  '{0} (as its author claims)': '{0}(작성자의 주장)',
  Purpose: '목적',
  Creates: '생성',
  probe: '프로브',
  inspection: '점검',
  gauge: '게이지',
  path: '경로',
  profile: '프로필',
  role: '역할',
  'It shows whether {0} does its work. Accept it only if a GET of it changes nothing.':
    '{0}이(가) 제 일을 하는지 보여 줍니다. GET 요청으로 바뀌는 것이 없을 때만 수락하세요.',
  Sends: '전송',
  'GET {0} to port {1} of {2}, every {3}': '{3}마다 {2}의 포트 {1}에 GET {0}',
  'It says how to measure {0}. Until you accept it, no unattended repair rests on it.':
    '{0}을(를) 측정하는 방법입니다. 수락하기 전에는 무인 복구가 이 프로필에 근거하지 않습니다.',
  Question: '질문',
  'Does {0} hold data? Until you say, its repairs ask first.':
    '{0}이(가) 데이터를 보관합니까? 답하기 전에는 복구할 때 먼저 승인을 요청합니다.',
  'Its text has changed since it was accepted, so it does not run.': '수락한 뒤에 내용이 바뀌어 실행되지 않습니다.',
  'The agent suspects that it is broken, so it permits nothing unattended.':
    '에이전트가 이 프로브의 고장을 의심하므로 무인 복구의 근거가 되지 않습니다.',
  'accepted: {0}': '수락됨: {0}',
  'rejected: {0}': '거절됨: {0}',
  'revoked: {0}': '철회됨: {0}',
  'left out: {0}': '제외됨: {0}',
  'not accepted: {0}': '수락되지 않음: {0}',
  'it may run unattended': '무인으로 실행될 수 있습니다',
  'it asks first': '먼저 승인을 요청합니다',
  'and {0} more lines': '외 {0}줄',
  'it cannot be shown faithfully, because it holds the invisible character {0}':
    '보이지 않는 문자 {0}이(가) 있어 그대로 표시할 수 없습니다',
  'it cannot be shown faithfully, because it holds what may be a secret; pass that under `credentials`':
    '비밀 값일 수 있는 내용이 있어 그대로 표시할 수 없습니다. 그 값은 `credentials`로 전달하세요',
  'Nothing runs before you accept it. Each answer is saved at once, so you can stop at any time.':
    '수락하기 전에는 아무것도 실행되지 않습니다. 답은 바로 저장되므로 언제든 멈출 수 있습니다.',
  'review what waits': '대기 항목 검토',
  'open or revoke an entry': '항목 열기 또는 철회',
  'draft commands': '명령 초안 작성',
  'Name of the entry (Enter to go back):': '항목 이름(돌아가려면 Enter):',
  'Services, such as a new one or one with a new image (Enter for all):':
    '서비스(예: 새 서비스나 이미지가 바뀐 서비스, 전체는 Enter):',
  'Choose worker or gateway only if it holds no data. It may then be restarted, copied or replaced unattended.':
    '데이터를 보관하지 않을 때만 worker나 gateway를 고르세요. 그러면 무인으로 재시작, 복제, 교체될 수 있습니다.',
  'data store': '데이터 저장소',
  skip: '건너뛰기',
  'The model has corrected it. Read it again.': '모델이 수정했습니다. 다시 읽어 보세요.',
  'Scroll up to read all of {0}.': '{0} 전체를 읽으려면 위로 스크롤하세요.',
  'It may delete: {0}': '삭제할 수 있는 것: {0}',
  'It cannot be accepted: {0}.': '수락할 수 없습니다: {0}.',
  'try again': '다시 시험',
  'accept and try': '수락하고 시험',
  accept: '수락',
  credential: '자격 증명',
  edit: '편집',
  revoke: '철회',
  reject: '거절',
  'May it run unattended while work is harmed?': '작업에 피해가 있을 때 무인으로 실행해도 됩니까?',
  'It may delete something, so it will ask first. To let it run unattended all the same, type its name; otherwise press Enter:':
    '무언가를 삭제할 수 있으므로 먼저 승인을 요청합니다. 그래도 무인 실행을 허용하려면 이름을 입력하고, 아니면 Enter를 누르세요:',
  'The roles were not checked: {0}': '역할을 확인하지 못했습니다: {0}',
  'set a role with {0}': '역할은 {0}(으)로 정하세요',
  'homeostat review --list prints the names': 'homeostat review --list 명령이 이름을 출력합니다',
  'no entry is named {0}': '{0}(이)라는 항목이 없습니다',
  'passed {0} ago': '{0} 전 통과',
  'did not pass {0} ago: {1}': '{0} 전 통과하지 못함: {1}',
  'asks first': '먼저 승인 요청',
  ACCEPTED: '수락됨',
  'LAST RESULT': '최근 결과',
  'No agent answers, so there are no results.': '응답하는 에이전트가 없어 결과가 없습니다.',
  'Rejected or left out: {0}': '거절 또는 제외됨: {0}',
  'No probe covers this work:': '어떤 프로브도 다루지 않는 작업:',
  'Nothing waits for review.': '검토를 기다리는 항목이 없습니다.',
  'Waiting for review: {0}.': '검토 대기: {0}.',
  'it cannot be shown faithfully, because it holds what may be a secret':
    '비밀 값일 수 있는 내용이 있어 그대로 표시할 수 없습니다',
  'it answers with metrics, which show no work': '메트릭으로 응답하므로 작업을 보여 주지 않습니다',
  'Its text is kept in {0}.': '내용은 {0}에 보관됩니다.',
  'It always asks first, because {0}.': '항상 먼저 승인을 요청합니다. 이유: {0}.',
  'It asks first, because this policy runs no trials. For that, set `extends: {0}`, and accept the repair again.':
    '이 정책은 시험 복구를 하지 않으므로 먼저 승인을 요청합니다. 허용하려면 `extends: {0}`을(를) 설정하고 복구를 다시 수락하세요.',
  'It has no undo, so it runs alone at most once in an incident.':
    '되돌릴 수 없으므로 한 인시던트에서 무인으로는 한 번만 실행됩니다.',
  'The policy only observes, so it runs no repair.': '정책이 관찰만 하므로 복구를 실행하지 않습니다.',
  "The policy's mode is {0}, so it may ask all the same.": '정책의 모드가 {0}이므로 그래도 승인을 요청할 수 있습니다.',
  'These rules of the policy restrict it where they match: {0}.':
    '정책의 다음 규칙이 일치하는 경우 이 복구를 제한합니다: {0}.',
  'It now asks in spite of these rules: {0}.': '다음 규칙이 있어도 이제 승인을 요청합니다: {0}.',
  'the file cannot be replaced: {0}': '파일을 교체할 수 없습니다: {0}',
  'run the review as a user who may write to this folder; for a Helm chart, run it where `init` wrote the values':
    '이 폴더에 쓸 수 있는 사용자로 검토를 실행하세요. Helm 차트라면 `init`이 값을 쓴 곳에서 실행하세요',
  'it changes nothing, so it cannot go with a decision': '아무것도 바꾸지 않는 옵션이므로 결정과 함께 쓸 수 없습니다',
  'run the two one after the other': '둘을 차례로 실행하세요',
  'it cannot go with {0}': '{0}와(과) 함께 쓸 수 없습니다',
  'choose one of them': '하나만 고르세요',
  'it applies only to what is accepted now': '지금 수락하는 항목에만 적용됩니다',
  '{0} cannot be accepted and revoked at once': '{0}을(를) 동시에 수락하고 철회할 수 없습니다',
  'To decide, run this in a terminal, or add {0}.': '결정하려면 터미널에서 실행하거나 {0}을(를) 추가하세요.',
  'nobody has read what --accept-all accepts, and a model may have written it from logs':
    '--accept-all이 수락하는 내용은 아무도 읽지 않았으며, 모델이 로그를 보고 작성했을 수 있습니다',
  "To apply it, set IMAGE to the agent's image in your registry:":
    '적용하려면 IMAGE에 레지스트리의 에이전트 이미지를 설정하세요:',
  'The running agent applies this within seconds.': '실행 중인 에이전트가 몇 초 안에 적용합니다.',
  'no service is named {0}': '{0}(이)라는 서비스가 없습니다',
  '"{0}" does not give a service a role': '"{0}"은(는) 서비스에 역할을 지정하지 않습니다',
  'write it like {0}; the roles are {1}': '{0}처럼 쓰세요. 역할: {1}',
  '{0} has the role {1}.': '{0}의 역할은 {1}입니다.',
  quit: '종료',
  'Type one of these letters, and then Enter.': '이 글자 중 하나를 입력하고 Enter를 누르세요.',
  'Saving this answer first.': '먼저 이 답을 저장합니다.',
  'The editor {0} failed, so nothing has changed. EDITOR names another one.':
    '편집기 {0}이(가) 실패하여 바뀐 것이 없습니다. EDITOR로 다른 편집기를 지정할 수 있습니다.',
  'to confirm it, run homeostat review': '확정하려면 homeostat review 명령을 실행하세요',
  'to confirm it, run homeostat review, or give the workload the label {0}':
    '확정하려면 homeostat review 명령을 실행하거나 워크로드에 {0} 레이블을 붙이세요',
  'if a GET of that path changes nothing, accept it with homeostat review':
    '그 경로의 GET 요청으로 바뀌는 것이 없다면 homeostat review 명령으로 수락하세요',
  'commands that do not run yet: {0}': '아직 실행되지 않는 명령: {0}',
  'drafted profiles on which no unattended repair rests yet: {0}': '아직 무인 복구의 근거가 되지 않는 프로필 초안: {0}',
  'run homeostat review': 'homeostat review 명령을 실행하세요',
  'The agent reads these keys of Secrets in its namespace, {0}: {1}.':
    '에이전트는 네임스페이스 {0}에서 다음 Secret 키를 읽습니다: {1}.',
  'These commands are only in the values, and stay until you delete them there: {0}.':
    '다음 명령은 값 파일에만 있으며, 거기서 지울 때까지 남습니다: {0}.',
  'The commands need the permission pods/exec in: {0} (`execNamespaces`).':
    '명령에는 다음 네임스페이스의 pods/exec 권한이 필요합니다: {0} (`execNamespaces`).',
  'The commands of {0} need the permission pods/exec: add their namespaces to `writeNamespaces` and `execNamespaces`.':
    '{0}의 명령에는 pods/exec 권한이 필요합니다. 그 네임스페이스를 `writeNamespaces`와 `execNamespaces`에 추가하세요.',
  'In mode observe the chart does not grant pods/exec, so no command runs.':
    'observe 모드에서는 차트가 pods/exec 권한을 주지 않으므로 명령이 실행되지 않습니다.',
  'WAITS FOR REVIEW': '검토 대기',
};
