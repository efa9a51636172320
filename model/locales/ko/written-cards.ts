/** How a written repair is shown to its approver. */
export const writtenCardTexts = {
  'To keep this repair for the next time: {0}': '다음을 위해 이 복구를 보관하려면: {0}',
  'Check what was lost: {0}': '유실된 것을 확인하세요: {0}',
  'Once the repair is confirmed, you can keep it: {0}': '복구가 확인되면 보관할 수 있습니다: {0}',
  'it looks like {0}; see what ended it: {1}': '{0}와(과) 비슷함. 해결 방법 보기: {1}',
  '{0} (the model wrote that)': '{0} (모델이 작성함)',
  'If you agree with all of this text, run:': '이 내용 전체에 동의하면 실행하세요:',
  'Before you decide': '결정하기 전에',
  Earlier: '이전',
  'The language model wrote this request to read (plan {0}).': '언어 모델이 작성한 읽기 요청입니다 (계획 {0}).',
  'The language model wrote this repair (plan {0}).': '언어 모델이 작성한 복구입니다 (계획 {0}).',
  'Step {0} of {1}': '단계 {0}/{1}',
  'The language model wrote this command for its answer. It is unverified.':
    '언어 모델이 답변을 위해 작성한 명령이며, 검증되지 않았습니다.',
  '{0}: run in a temporary copy of container {1}, as user {2}':
    '{0}: 컨테이너 {1}의 임시 복사본에서 사용자 {2}(으)로 실행',
  '{0}: run in container {1}, as user {2}': '{0}: 컨테이너 {1}에서 사용자 {2}(으)로 실행',
  'The container cannot start. The copy writes to its real volumes, and is then removed.':
    '컨테이너를 시작할 수 없습니다. 복사본은 실제 볼륨에 쓰고, 그 뒤 제거됩니다.',
  'The agent will not run it. If you agree with it, run it yourself:':
    '에이전트는 이 명령을 실행하지 않습니다. 동의하면 직접 실행하세요:',
  '{0}: edit the file {1} of {2}': '{0}: {2}의 파일 {1} 수정',
  '{0}: change the variable {1} of {2}': '{0}: {2}의 변수 {1} 변경',
  'This setting runs code, so it can do whatever a command can. What the code does has no undo.':
    '이 설정은 코드를 실행하므로 명령이 할 수 있는 일을 모두 할 수 있습니다. 코드가 한 일은 되돌릴 수 없습니다.',
  'It also changes for {0}.': '{0}에도 적용됩니다.',
  'The old value is put back if the change does not help.': '변경이 도움이 되지 않으면 이전 값으로 되돌립니다.',
  'Source: {0}': '원본: {0}',
  'Nothing restarts; {0} must read the file again.':
    '아무것도 재시작하지 않습니다. {0}이(가) 파일을 다시 읽어야 합니다.',
  '{0} restarts, which interrupts its work in progress.': '{0}이(가) 재시작되어 진행 중인 작업이 중단됩니다.',
  '{0} is created again, which interrupts its work in progress.':
    '{0}이(가) 다시 생성되어 진행 중인 작업이 중단됩니다.',
  'That loses every file that it wrote outside its volumes.': '볼륨 밖에 쓴 파일은 모두 사라집니다.',
  'That loses these files outside its volumes: {0}': '볼륨 밖의 다음 파일이 사라집니다: {0}',
  '{0} holds data, in {1}.': '{0}은(는) {1}에 데이터를 보관합니다.',
  '{0} holds data.': '{0}은(는) 데이터를 보관합니다.',
  '{0} may hold data.': '{0}은(는) 데이터를 보관할 수도 있습니다.',
  '{0} is not known to hold data, but can reach what its credentials allow.':
    '{0}에 알려진 데이터는 없지만, 자격 증명이 허용하는 곳에는 접근할 수 있습니다.',
  'It has characters outside ASCII, which can look like others: {0}':
    '다른 문자처럼 보일 수 있는 ASCII 외 문자가 있습니다: {0}',
  'A command has no undo.': '명령은 되돌릴 수 없습니다.',
  'The model read logs, which outsiders can write. Judge the text itself.':
    '모델은 외부인이 쓸 수 있는 로그를 읽었습니다. 내용 자체를 보고 판단하세요.',
  'The agent cannot prove that a command only reads.': '에이전트는 명령이 읽기만 한다는 것을 증명할 수 없습니다.',
  "The output is redacted, and then sent to the model's provider.": '출력은 마스킹된 뒤 모델 제공자에게 전송됩니다.',
  'Purpose of step {0}: {1}': '단계 {0}의 목적: {1}',
  'May be lost: {0}': '유실될 수 있는 것: {0}',
  "The model's own words, unverified. If the text does more, reject it.":
    '검증되지 않은 모델의 설명입니다. 내용이 설명과 다른 일을 하면 거절하세요.',
  'A request to read for {0} awaits approval': '{0}의 읽기 요청이 승인을 기다립니다',
  'There is a repair for {0} that the agent may not run': '{0}에 에이전트가 실행할 수 없는 복구가 있습니다',
  'This message cannot hold the whole text. Read it with: {0}':
    '이 메시지에는 전체 내용을 담을 수 없습니다. 다음 명령으로 읽으세요: {0}',
  'Read all of {0} before you approve it': '승인하기 전에 {0} 전체를 읽으세요',
  'Queue the repair for review': '복구를 검토 대기열에 추가',
  "give an id, or at least {0} characters of a plan's hash with --plan":
    'ID를 지정하거나 --plan에 계획 해시를 {0}자 이상 지정하세요',
  'several waiting plans have this hash': '대기 중인 여러 계획의 해시가 이와 같습니다',
  'no waiting plan has the hash {0}; nothing was sent':
    '해시가 {0}인 대기 중인 계획이 없습니다. 아무것도 보내지 않았습니다',
  'read what waits now, above, and answer with its own hash': '위에서 지금 대기 중인 계획을 읽고 그 해시로 응답하세요',
  'the model wrote this plan, so only its hash approves it; nothing was sent':
    '모델이 작성한 계획은 해시로만 승인할 수 있습니다. 아무것도 보내지 않았습니다',
  'if you agree with all of the text: {0}': '내용 전체에 동의하면: {0}',
  'no integration can check a command for {0}': '{0}의 명령을 검사할 수 있는 연동이 없음',
  'The model wrote a command that is not shown: {0}': '모델이 작성한 명령을 표시하지 않습니다: {0}',
  'it is not for a container that you may read': '읽기 권한이 있는 컨테이너의 명령이 아님',
  'a reference to a dropped statement': '제외된 문장에 대한 참조',
  'Written by the model': '모델이 작성함',
  'Rows {0} to {1} of {2}.': '전체 {2}행 중 {0}~{1}행.',
  'j and k scroll.': 'j와 k로 스크롤합니다.',
  'Space shows the rest.': 'Space로 나머지를 봅니다.',
  'read the whole text first; nothing was sent': '먼저 전체 내용을 읽으세요. 아무것도 보내지 않았습니다',
  'has read': '읽기 완료',
  'Queue the repair of {0} for review?': '{0}의 복구를 검토 대기열에 추가할까요?',
  'Nothing is kept until the owner accepts it in homeostat review.':
    '소유자가 homeostat review에서 수락하기 전에는 보관되지 않습니다.',
};
