export const ownProblemTexts: Readonly<Record<string, string>> = {
  'This is not being remediated, because {0}': '조치하고 있지 않습니다. 이유: {0}',
  '{0}; its rows were saved as the backup {1}': '{0}; 그 행들은 백업 {1}에 저장했습니다',
  'the journal was deleted or replaced while in use': '저널이 사용 중에 삭제되거나 교체되었습니다',
  'the learned models were damaged, and were set aside as {0}': '학습한 모델이 손상되어 {0} 파일로 옮겼습니다',
  'they are learned again; check the disk, then delete that file':
    '모델은 다시 학습됩니다. 디스크를 확인한 뒤 그 파일을 삭제하세요',
  'every API token is rejected, so alerts and commands do not arrive: {0}: {1}':
    '모든 API 토큰이 거부되어 알림과 명령이 도착하지 않습니다: {0}: {1}',
  'repair or restore that file, with mode 600; no restart is needed':
    '그 파일을 고치거나 복원하고 권한을 600으로 설정하세요. 재시작은 필요 없습니다',
  'put a valid certificate and its key in the files of api.tls; no restart is needed':
    'api.tls의 파일에 유효한 인증서와 키를 넣으세요. 재시작은 필요 없습니다',
  'the TLS certificate {0} is not valid after {1}': 'TLS 인증서 {0}의 유효 기간은 {1}까지입니다',
  'the TLS files cannot be loaded ({0}); the last certificate is served, and is valid until {1}':
    'TLS 파일을 불러올 수 없습니다({0}). {1}까지 유효한 이전 인증서를 제공합니다',
  'the disk of {0} has {1} of {2} MiB free, and the agent cannot act once it is full':
    '{0} 디스크의 여유 공간은 {2} MiB 중 {1} MiB이며, 가득 차면 에이전트가 조치할 수 없습니다',
  'free space, enlarge the volume, or set audit.keep': '공간을 비우거나 볼륨을 늘리거나 audit.keep을 설정하세요',
  'the next start would fail: {0}: {1}': '다음 시작은 실패합니다: {0}: {1}',
  'fix the file, and send SIGHUP again': '파일을 고친 뒤 SIGHUP을 다시 보내세요',
  'the changes to {0} are not in force': '{0} 변경 사항이 적용되지 않았습니다',
  'the agent of {0} {1}': '{0} 에이전트: {1}',
  'is not working': '동작하지 않습니다',
  'rejects every API token': '모든 API 토큰을 거부합니다',
  'needs a new TLS certificate': '새 TLS 인증서가 필요합니다',
  'serves an expired TLS certificate': '만료된 TLS 인증서를 제공하고 있습니다',
  'is running out of disk space': '디스크 공간이 부족해지고 있습니다',
  'has an unsteady clock': '시계가 불안정합니다',
  'has lost its learned models': '학습한 모델을 잃었습니다',
  'does not run with its current configuration': '현재 설정으로 실행되고 있지 않습니다',
};
