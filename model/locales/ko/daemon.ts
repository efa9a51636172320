export const daemonTexts = {
  'then start them again': '그런 다음 다시 시작하세요',
  'set NODE_EXTRA_CA_CERTS to the file of the CA that signed api.tls.certFile':
    'NODE_EXTRA_CA_CERTS를 api.tls.certFile에 서명한 CA의 파일로 설정하세요',
  'check the time synchronization of this host; audit.keep erases nothing for a day':
    '이 호스트의 시간 동기화를 확인하세요. audit.keep은 하루 동안 아무것도 지우지 않습니다',
  'the last journal row was {0} old: the agent was stopped or idle for that long, or the clock is ahead':
    '저널의 마지막 행이 {0} 전의 것입니다. 그동안 에이전트가 중지 또는 유휴 상태였거나 시계가 앞서 있습니다',
  'it needs {0}': '필요한 것: {0}',
  llm: 'LLM',
  'not configured; the agent uses its rules only': '없음. 규칙만으로 동작합니다',
  '{0} at {1}': '{0} ({1})',
  'replies in JSON': 'JSON으로 응답함',
  'did not reply in JSON': 'JSON으로 응답하지 않음',
  'calls tools': '도구를 호출함',
  'did not call a tool, so it can answer only from the findings of the rules':
    '도구를 호출하지 않아 규칙이 찾은 내용으로 답함',
  'prompts fit {0} tokens (llm.contextTokens)': '프롬프트를 {0} 토큰에 맞춤 (llm.contextTokens)',
  'the server read only {0} tokens of a longer prompt, without an error':
    '서버가 오류 없이 긴 프롬프트 중 {0} 토큰만 읽었습니다',
  "set llm.contextTokens: {0}, or enlarge the server's context (OLLAMA_CONTEXT_LENGTH, --ctx-size, --max-model-len)":
    'llm.contextTokens: {0}(으)로 설정하거나 서버의 컨텍스트를 늘리세요 (OLLAMA_CONTEXT_LENGTH, --ctx-size, --max-model-len)',
  'correct the file, or its path in {0}': '파일 또는 {0}의 경로를 고치세요',
  "set llm.caFile to the CA certificate that signed the server's":
    'llm.caFile에 서버 인증서를 서명한 CA 인증서를 지정하세요',
  'check the key in {0}; a gateway may need llm.apiKeyHeader or llm.headers':
    '{0}의 키를 확인하세요. 게이트웨이에는 llm.apiKeyHeader나 llm.headers가 필요할 수 있습니다',
  'check the quota and the rate limit of the key': '키의 할당량과 요청 한도를 확인하세요',
  'raise llm.maxOutputTokens, or lower llm.reasoningEffort':
    'llm.maxOutputTokens를 늘리거나 llm.reasoningEffort를 낮추세요',
  'raise llm.timeout, or lower llm.reasoningEffort': 'llm.timeout을 늘리거나 llm.reasoningEffort를 낮추세요',
  'raise llm.ask.perQuestion.time': 'llm.ask.perQuestion.time을 늘리세요',
  'start the server, or correct llm.baseUrl, llm.proxy or llm.certFile':
    '서버를 시작하거나 llm.baseUrl, llm.proxy 또는 llm.certFile을 고치세요',
  'try another llm.api, or set llm.tools: false': '다른 llm.api를 써 보거나 llm.tools: false로 설정하세요',
  "check the server's log": '서버 로그를 확인하세요',
  'check llm.baseUrl, llm.model, llm.api and llm.extraBody':
    'llm.baseUrl, llm.model, llm.api, llm.extraBody를 확인하세요',
  'a request was refused and then adapted: {0}': '요청이 거부되어 형식을 바꿨습니다: {0}',
  'enable tool calling on the server, or set llm.tools: false':
    '서버에서 도구 호출을 켜거나 llm.tools: false로 설정하세요',
  'set llm.api: responses to use tools with reasoning, or llm.reasoningEffort: none':
    '추론과 도구를 함께 쓰려면 llm.api: responses로, 아니면 llm.reasoningEffort: none으로 설정하세요',
  'set llm.api: responses': 'llm.api: responses로 설정하세요',
  'remove llm.temperature': 'llm.temperature를 지우세요',
  'remove llm.promptCache': 'llm.promptCache를 지우세요',
  'change or remove llm.reasoningEffort': 'llm.reasoningEffort를 바꾸거나 지우세요',
  'reasoning used up the output token limit, so the request was repeated with a higher limit':
    '추론이 응답 한도를 다 써서 더 높은 한도로 다시 요청했습니다',
  'set llm.maxOutputTokens: {0}, or lower llm.reasoningEffort':
    'llm.maxOutputTokens: {0}(으)로 설정하거나 llm.reasoningEffort를 낮추세요',
  'not checked: no inventory from {0}': '확인하지 못함: {0}의 인벤토리를 받지 못했습니다',
  'check that it is reachable, then run homeostat doctor again':
    '연결되는지 확인한 뒤 homeostat doctor를 다시 실행하세요',
  'every live member matches an instance': '동작 중인 모든 멤버가 인스턴스와 매칭됩니다',
  'no instance matches {0}': '매칭되는 인스턴스가 없는 멤버: {0}',
  '{0}; Homeostat will not stop or restart {1}': '{0}. Homeostat이 중지하거나 재시작하지 않는 인스턴스: {1}',
  "label each member's container homeostat.member={0} (on a pod: homeostat.dev/member), and other instances homeostat.member=none; or set external: true on {1} if its servers run elsewhere":
    '각 멤버의 컨테이너에 homeostat.member={0} 형식의 레이블을(파드는 homeostat.dev/member), 다른 인스턴스에는 homeostat.member=none을 붙이세요. 서버가 다른 곳에서 실행된다면 {1}에 external: true를 설정하세요',
  'channel {0}: {1}': '채널 {0}: {1}',
  'set {0} to the channel id, and invite the bot to that channel': '{0}에 채널 ID를 쓰고 봇을 그 채널에 초대하세요',
  'the bot is in channel {0}': '봇이 채널 {0}에 있습니다',
  'channel {0} belongs to server {1}': '채널 {0}은(는) 서버 {1}에 속합니다',
  'the provider does not list the scopes {0}': 'ID 공급자의 목록에 없는 스코프: {0}',
  '{0} did not reject the client; scopes: {1}': '{0}에서 클라이언트를 거부하지 않습니다. 스코프: {1}',
  '{0} answered {1}': '{0}의 응답: {1}',
  'try again later': '나중에 다시 시도하세요',
  'put the integration key of an Events API v2 integration into {0}': 'Events API v2 연동의 연동 키를 {0}에 넣으세요',
  'accepts events; run --test-page to check that the key belongs to your service':
    '이벤트를 받습니다. 키가 원하는 서비스의 것인지는 --test-page로만 확인됩니다',
  '{0} lets the agent publish to the topic': '{0}에서 에이전트가 토픽에 게시할 수 있습니다',
  'set {0} for a user who may write to the topic': '토픽에 쓸 수 있는 사용자의 값으로 설정하세요: {0}',
  'use a port that offers STARTTLS, or set {0} to none for a relay on a trusted network':
    'STARTTLS를 제공하는 포트를 쓰거나, 신뢰하는 네트워크의 릴레이라면 {0} 값을 none으로 설정하세요',
  'the login to {0} is not encrypted': '{0} 로그인이 암호화되지 않습니다',
  '{0} accepts the connection; run --test-page to check the addresses':
    '{0}에 연결됩니다. 주소는 --test-page로 확인하세요',
  'the bot can see the chat': '봇이 채팅을 볼 수 있습니다',
  'set {0} to {1}': '{0} 값을 다음으로 설정하세요: {1}',
  'add the bot to the chat or send it /start, or correct {0}':
    '봇을 채팅에 추가하거나 봇에게 /start를 보내거나, {0} 값을 고치세요',
  'the URL belongs to an Office 365 connector, which Microsoft has retired':
    'Microsoft가 종료한 Office 365 커넥터의 URL입니다',
  'create a webhook in the Workflows app of Teams, and put its URL into {0}':
    'Teams의 Workflows 앱에서 웹훅을 만들고 그 URL을 {0}에 넣으세요',
  '{0} is reachable; run --test-page to check that the workflow posts the card':
    '{0}에 연결됩니다. 워크플로가 카드를 게시하는지는 --test-page로 확인하세요',
  paging: '호출',
  'pages go to {0}': '호출 수신처: {0}',
  'nobody would be paged for an incident that belongs to no team under notify.pagers':
    'notify.pagers의 어느 팀에도 속하지 않는 인시던트에는 아무도 호출되지 않습니다',
  'nobody would be paged, because no receiver is configured': '수신처가 설정되어 있지 않아 아무도 호출되지 않습니다',
  'add a receiver under notify; docs/integrations/receivers.md has examples':
    'notify 아래에 수신처를 추가하세요. 예시: docs/integrations/receivers.md',
  'names an environment variable that is not set': '지정한 환경 변수가 설정되어 있지 않습니다',
  'does not hold an http or https address': 'http 또는 https 주소가 들어 있지 않습니다',
  '{0} did not answer in time': '{0}에서 제때 응답하지 않았습니다',
  '{0} refused STARTTLS: {1}': '{0}에서 STARTTLS를 거부했습니다: {1}',
  'does not hold a bot token, which looks like 123456:ABC-def': '123456:ABC-def 형식의 봇 토큰이 들어 있지 않습니다',
  'not a reply of the Bot API': 'Bot API의 응답이 아닙니다',
  'acknowledgements can be read': '확인(ack) 상태를 읽을 수 있습니다',
  'accepts alerts': '알림을 받습니다',
  '{0} accepts alerts': '{0}에서 알림을 받습니다',
  '{0} answered OPTIONS with {1}; run --test-page to check that it accepts pages':
    '{0}의 OPTIONS 응답: {1}. 호출을 받는지는 --test-page로만 확인됩니다',
  '{0} is reachable; heartbeats are sent only while the daemon runs':
    '{0}에 연결됩니다. 하트비트는 데몬이 실행 중일 때만 보냅니다',
  '{0} accepts traces': '{0}에서 트레이스를 받습니다',
  'Slack answered {0}': 'Slack의 응답: {0}',
  'the token is not a bot token (xoxb-)': '봇 토큰(xoxb-)이 아닙니다',
  'add them to the app, install it again, and save its token in {0}':
    '앱에 스코프를 추가해 다시 설치하고 토큰을 {0}에 저장하세요',
  'the bot lacks the scopes {0}': '봇에 없는 스코프: {0}',
  'user group {0}: {1}': '사용자 그룹 {0}: {1}',
  'correct slackGroup in the policy': '정책의 slackGroup을 고치세요',
  'bot {0} has the scopes {1}': '봇 {0}의 스코프: {1}',
  'channel {0} was not checked ({1}); the check needs {2}':
    '채널 {0}은(는) 확인하지 못했습니다({1}). 필요한 스코프: {2}',
  'accepts signed requests on port {0}': '포트 {0}에서 서명된 요청을 받습니다',
  'Socket Mode reaches {0}': 'Socket Mode로 {0}에 연결됩니다',
  'test page': '테스트 호출',
  'no receiver is configured': '수신처가 설정되어 있지 않습니다',
  'correct {0}': '{0} 설정을 고치세요',
  'Test page from Homeostat on {0}': '{0}의 Homeostat이 보낸 테스트 호출',
  'Sent by homeostat doctor --test-page. Nothing is wrong; you can resolve it.':
    'homeostat doctor --test-page로 보냈습니다. 장애가 아니므로 해결 처리해도 됩니다.',
  '{0} did not run: its state is {1}': '{0} 결정은 실행되지 않았습니다. 상태: {1}',
  '{0} has no outcome yet: its state is {1}': '{0} 결정에 아직 결과가 없습니다. 상태: {1}',
  '{0} did not help: its outcome is {1}: {2}': '{0} 결정은 효과가 없었습니다. 결과: {1}: {2}',
  '{0} did not help: the fault came back soon after it': '{0} 결정은 효과가 없었습니다. 곧 장애가 재발했습니다',
  '{0} only paged, and remediated nothing': '{0} 결정은 호출만 했고 아무것도 복구하지 않았습니다',
  '{0} was a planned change, and remediated no fault': '{0} 결정은 계획된 변경이며 장애를 복구한 것이 아닙니다',
  '{0} did not resolve {1}: {2} was needed afterwards':
    '{0} 결정으로 {1} 장애가 끝나지 않았습니다. {2} 결정이 더 필요했습니다',
  '{0} did not resolve {1}: the incident was closed as {2}':
    '{0} 결정으로 {1} 장애가 끝난 것이 아닙니다. 종료 사유: {2}',
  '{0} has not resolved {1} yet: the signal {2} is still raised':
    '{0} 결정 후에도 {1} 장애가 아직 끝나지 않았습니다. {2} 신호가 남아 있습니다',
  '{0} had no diagnosed cause, and no signal that may trigger an action':
    '{0} 장애에는 진단된 원인도, 조치를 시작할 수 있는 신호도 없었습니다',
  'the targets of {0} cannot be derived from the cause or the signals of {1}':
    '{1} 장애의 원인이나 신호에서 {0} 결정의 대상을 찾는 셀렉터가 없습니다',
  '{0}: {1} of {2}': '{0}: {2}의 {1}',
  'Learned from {0} ({1}, origin {2}). Review every step before you load it.':
    '{0} 결정({1}, 출처 {2})에서 만들었습니다. 적용하기 전에 모든 단계를 검토하세요.',
  'Other faults may raise the same signals: narrow the trigger, or require an approval in the policy.':
    '다른 장애도 같은 신호를 낼 수 있습니다. 트리거를 좁히거나 정책에서 승인을 받게 하세요.',
  'It runs only under a policy with genericMitigations: true.': '정책에 genericMitigations: true가 있어야 실행됩니다.',
  '{0} ran before {1} and may have helped too: {2}':
    '{1} 결정보다 먼저 실행된 {0} 결정도 효과가 있었을 수 있습니다: {2}',
  'It has no test: the journal lacks the data to plan {0} again.':
    '테스트가 없습니다. {0} 결정을 다시 계획하는 데 필요한 정보가 저널에 없습니다.',
  '{0} also checked this, which the fixture cannot show: {1}':
    '{0} 결정은 픽스처로 재현할 수 없는 다음 조건도 확인했습니다: {1}',
  'load shedding continues until an operator ends it': '사람이 해제할 때까지 부하 차단이 유지됩니다',
  'the model chose {0}, and the step has no amount for that':
    '모델이 {0} 조치를 골랐지만 단계에 그에 맞는 수치가 없습니다',
  'the model did not answer: {0}: {1}': '모델이 응답하지 않았습니다: {0}: {1}',
  "the model's reply does not fit the schema": '모델의 응답이 스키마에 맞지 않습니다',
  'the action catalogue has no equivalent': '카탈로그에 해당하는 조치가 없습니다',
  'a diagnostic; it changes nothing': '진단 단계이며 아무것도 바꾸지 않습니다',
  'the runbook says not to do this': '런북이 하지 말라고 한 내용입니다',
  'in a rollback section': '롤백 절에 있습니다',
  'in an escalation section': '에스컬레이션 절에 있습니다',
  'outside the procedure': '조치 절차 밖에 있습니다',
  'it comes after a manual step': '수동 단계 뒤에 있습니다',
  'given with --cause': '--cause로 지정됨',
  'chosen by the model; review it': '모델이 골랐습니다. 검토하세요',
  'taken from the words of the runbook; review it': '런북의 표현에서 가져왔습니다. 검토하세요',
  'a guess, since the runbook names no known fault; review it': '런북에 알려진 장애가 없어 추측했습니다. 검토하세요',
  'Converted from {0}. Review every step before you load it.':
    '{0} 파일에서 변환했습니다. 적용하기 전에 모든 단계를 검토하세요.',
  'manual: {0}': '수동: {0}',
  'a playbook has at most {0} steps': '플레이북의 단계는 최대 {0}개입니다',
  'it repeats the step before it': '앞 단계와 같습니다',
  'Manual step, {0}:{1}: {2}': '수동 단계, {0}:{1}: {2}',
  'line {0} may forbid it': '{0}행이 금지하는 조치일 수 있습니다',
  '{0} is out of range for {1}': '{0} 값이 {1} 조치의 허용 범위를 벗어났습니다',
  'no rule translates it, and no model is configured': '변환할 규칙이 없고 모델도 설정되어 있지 않습니다',
  'the model found no action for it': '모델이 맞는 조치를 찾지 못했습니다',
  'chosen by the model {0}; review it': '{0} 모델이 골랐습니다. 검토하세요',
  'it depends on a condition that a person must judge': '사람이 판단해야 하는 조건에 달려 있습니다',
  'it needs a person': '사람이 해야 합니다',
  'its text describes more than its commands do': '본문이 명령보다 많은 일을 요구합니다',
  'it is a precondition of a later step': '뒤 단계의 선행 조건입니다',
  'it is one of several alternatives that an operator must choose from':
    '사람이 골라야 하는 여러 절 중 하나에 있습니다',
  'is not there': '존재하지 않습니다',
  'check the path': '경로를 확인하세요',
  'cannot be read: {0}': '읽을 수 없습니다: {0}',
  'the database has not confirmed the command: it may or may not have been stored':
    '데이터베이스가 확인하지 않음: 적용될 수도, 유실될 수도 있음',
  'this replica is on standby, and accepts no command except pause --now':
    '이 복제본은 대기 중이어서 pause --now 외의 명령은 받지 않음',
  'send it to the active replica: {0}': '조치 중인 복제본에 요청하세요: {0}',
  'this agent only monitors; the active member of its group is {0}':
    '이 에이전트는 관찰만 합니다. 그룹에서 조치를 맡은 멤버는 {0}입니다',
  'send the request to that member': '해당 멤버에 요청하세요',
  'no answer within {0} ms': '{0} ms 안에 응답 없음',
  'on standby: {0} is active': '대기 중: {0}에서 조치함',
  'this process is on standby: another one holds the lease':
    '이 프로세스는 대기 중이며, 리스는 다른 프로세스가 갖고 있습니다',
  'send the request to the active process': '리스를 가진 프로세스에 요청하세요',
  'no inventory of the cluster yet': '아직 클러스터 정보를 받지 못했습니다',
  'on standby: another process holds the lease': '대기 중: 다른 프로세스가 리스를 갖고 있음',
  'the policy of team {0} for {1}': '{0} 팀의 {1} 정책',
  'then restart the agent': '해결한 뒤 다시 시작하세요',
  'register a new version, and move the alias to it': '새 버전을 등록하고 별칭을 옮기세요',
  'version {0} was overwritten after it was loaded as {1}': '버전 {0}이(가) {1}(으)로 로드된 뒤 덮어써졌습니다',
  '{0}@{1} is version {2}, SHA-256 {3}': '{0}@{1}은(는) 버전 {2}, SHA-256 {3}입니다',
  '{0} answered OPTIONS with {1}': '{0}이(가) OPTIONS에 {1}(으)로 응답했습니다',
  'register the model and set the alias, or correct `registry`':
    '모델을 등록하고 별칭을 지정하거나 `registry`를 고치세요',
  'log the model with mlflow.onnx.log_model, or set `registry.path`':
    'mlflow.onnx.log_model로 모델을 기록하거나 `registry.path`를 지정하세요',
  'version {0} has no file {1}': '버전 {0}에 {1} 파일이 없습니다',
  'the file of version {0} is larger than {1} bytes': '버전 {0}의 파일이 {1}바이트보다 큽니다',
  'raise `mlflow.sizeMax`, or register a smaller model': '`mlflow.sizeMax`를 늘리거나 더 작은 모델을 등록하세요',
  'with something other than a model version': '모델 버전이 아닌 내용',
  'version {0} is {1}': '버전 {0}의 상태는 {1}입니다',
  'wait until it is READY, or register it again': 'READY가 될 때까지 기다리거나 다시 등록하세요',
  'the MLmodel of version {0} has no onnx flavor': '버전 {0}의 MLmodel에 onnx 플레이버가 없습니다',
  'with something other than JSON': 'JSON이 아닌 내용',
  'MLflow answered {0}': 'MLflow가 {0}(으)로 응답했습니다',
  'correct the credentials in `mlflow`, or their permissions': '`mlflow`의 자격 증명이나 그 권한을 고치세요',
  'see the log of the MLflow server': 'MLflow 서버의 로그를 확인하세요',
  'check the model in MLflow': 'MLflow에서 모델을 확인하세요',
  'correct `mlflow.url`, including its path prefix': '경로 접두사를 포함해 `mlflow.url`을 고치세요',
  'onnxruntime-web is not installed, so `models:` is ignored and the built-in models are used':
    'onnxruntime-web이 설치되지 않아 `models:`를 무시하고 내장 모델을 사용함',
  'npm install --global onnxruntime-web, or build the image with --onnx (docs/install.md)':
    'npm install --global onnxruntime-web을 실행하거나 --onnx로 이미지를 빌드하세요 (docs/install.md)',
  'homeostat doctor shows what it needs': '필요한 조건은 homeostat doctor로 확인하세요',
  'there is no data for that period': '그 기간의 데이터가 없습니다',
  'choose a more recent period with `--since`': '`--since`로 더 최근 기간을 지정하세요',
  'it was interrupted': '사용자 중단',
  'it then resumes by itself': '해결되면 자동으로 재개됩니다',
  'the agent cannot act: {0}; {1}; {2}': '에이전트가 멈춰 있습니다: {0}; {1}; {2}',
  'it has received no inventory of its cluster since it started': '시작한 뒤로 클러스터 정보를 받지 못했습니다',
  'run homeostat doctor to find the cause': 'homeostat doctor로 원인을 확인하세요',
  'the policy names the SLO {0}, which `slos` does not define':
    '정책이 SLO {0}을(를) 참조하지만 `slos`에 정의되어 있지 않습니다',
  'it has more than {0} lines': '줄이 {0}개를 넘습니다',
  'it has more than {0} values': '값이 {0}개를 넘습니다',
  'line {0} has more than {1} values': '{0}번째 줄의 값이 {1}개를 넘습니다',
  'line {0} is longer than {1} MiB': '{0}번째 줄이 {1} MiB보다 깁니다',
  'The recording lacks {0} of its {1} lines.': '기록의 {1}줄 중 {0}줄이 빠져 있습니다.',
  'it has {0} of its {1} batches': '배치 {1}개 중 {0}개가 들어 있습니다',
  '{0} observations came too fast to be recorded.': '관측 {0}건은 너무 빨리 들어와 기록하지 못했습니다.',
  'it holds more than {0} MiB': '크기가 {0} MiB를 넘습니다',
  'it is damaged, or not a recording': '손상되었거나 기록 파일이 아닙니다',
  'line {0} has no valid {1}': '{0}번째 줄에 올바른 {1} 값이 없습니다',
  'A case holds one moment. Only its inventory and events are replayed.':
    '케이스에는 한 시점만 들어 있습니다. 인벤토리와 이벤트만 재생합니다.',
  'the observations of this incident are no longer kept': '이 인시던트의 관측 데이터는 더 이상 보관되어 있지 않습니다',
  'export an incident soon after it opens, and before a restart; homeostat replay reads older metrics':
    '인시던트가 열린 직후, 재시작하기 전에 내보내세요. 더 오래된 메트릭은 homeostat replay로 읽을 수 있습니다',
};
