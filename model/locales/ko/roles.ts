/** Roles, stored data, and the consent to requests. */
export const roleTexts = {
  'its owner has set its role': '소유자가 역할을 지정했습니다',
  'it writes to the folder {0}': '폴더에 씁니다: {0}',
  'its name, command, queue or rollout strategy shows that it must run only once':
    '이름, 명령, 큐 또는 롤아웃 전략으로 보아 하나만 실행해야 합니다',
  'it has no restart policy, port or health check, so it may be a job':
    '재시작 정책, 포트, 상태 검사가 없어 일회성 작업일 수 있습니다',
  'it answers requests, and has no storage of its own': '요청에 응답하며 자체 저장 공간이 없습니다',
  'its name or command says that it does work, and it has no storage of its own':
    '이름이나 명령으로 보아 작업을 처리하며 자체 저장 공간이 없습니다',
  'it runs as a service, and has no storage of its own': '서비스로 실행되며 자체 저장 공간이 없습니다',
  '{0} writes to {1}, which its replacement would not have':
    '{0}이(가) {1}에 쓰고 있으며, 교체하면 이 내용이 없어집니다',
  'nothing shows what it does': '하는 일을 알 수 있는 단서가 없습니다',
  '{0} holds no data, because {1}': '{0}은(는) 데이터를 보관하지 않습니다. 이유: {1}',
  '{0} has written {1} outside its volumes, and removing that container deletes those files':
    '{0}이(가) 볼륨 밖에 {1}을(를) 썼으며, 컨테이너를 제거하면 이 파일이 삭제됩니다',
  'the files that {0} has written outside its volumes could not be listed, and removing it deletes them':
    '{0}이(가) 볼륨 밖에 쓴 파일을 조회하지 못했으며, 제거하면 그 파일이 삭제됩니다',
  'no probe is sent under the emergency stop': '비상 정지 중에는 프로브를 보내지 않습니다',
  'probe / at the published HTTP ports': '게시된 HTTP 포트의 /에 프로브를 보냅니다',
  'probe this path of a service': '서비스의 이 경로에 프로브를 보냅니다',
  'scrape the published metrics if no server does': '수집하는 서버가 없으면 게시된 메트릭을 직접 수집합니다',
  'Look for metrics at {0} and at {1}, and scrape those found?':
    '{0}과(와) {1}에서 메트릭을 찾고, 찾은 메트릭을 수집할까요?',
  'undecided, because {0}': '정하지 못했습니다. 이유: {0}',
  'Only a worker or a gateway is repaired unattended. To confirm a role, delete its comment. Reference: docs/guides/unattended.md':
    'worker와 gateway만 승인 없이 복구합니다. 역할을 확정하려면 그 주석을 지우세요. 참고: docs/guides/unattended.md',
  'nothing is scraped under the emergency stop': '비상 정지 중에는 메트릭을 직접 수집하지 않습니다',
  'it serves users, and keeps its data in {0}': '사용자 요청을 처리하며 데이터는 {0}에 보관합니다',
  'the guessed role of {0} is unreviewed, so its repairs ask: {1}':
    '{0}의 추정한 역할이 검토되지 않아 복구에 승인이 필요합니다: {1}',
  'the probe {0} is unreviewed and is not sent, because `init` may have guessed its path':
    '프로브 {0}은(는) `init`이 경로를 추정했을 수 있고 검토되지 않아 보내지 않습니다',
  'the emergency stop is engaged': '비상 정지 중입니다',
};
