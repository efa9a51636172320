export const storesTexts = {
  'no space is left for the journal': '저널을 쓸 공간이 없습니다',
  'the disk of the journal has failed': '저널 디스크에 오류가 났습니다',
  'the hash chain of the journal is broken': '저널 검증에 실패했습니다',
  'the journal is missing or empty, although one existed before': '기존 저널이 사라졌거나 비어 있습니다',
  'the journal ends before the row in its anchor file: it is an old copy, or was truncated':
    '저널이 앵커보다 오래되었습니다. 옛 사본이거나 끝이 잘렸습니다',
  'another process wrote to the journal since this one opened it': '저널을 연 뒤 다른 프로세스가 기록했습니다',
  'another process keeps the journal locked': '다른 프로세스가 저널을 잠그고 있습니다',
  'the journal is closed, or an earlier write failed': '저널이 닫혔거나 앞서 오류가 났습니다',
  'the lease cannot be read': '리스를 읽을 수 없습니다',
  'the database is not responding': '데이터베이스가 응답하지 않음',
  '; give the server a certificate for this host name and add sslrootcert=FILE to url, or add sslmode=prefer if you trust the network':
    '; 서버에 이 호스트 이름의 인증서를 두고 url에 sslrootcert=FILE을 추가하거나, 네트워크를 신뢰한다면 sslmode=prefer를 추가하세요',
  'erasing also deletes these copies of the journal: {0}': '지우면 다음 저널 사본도 삭제됩니다: {0}',
  'the database denies the agent access': '데이터베이스가 에이전트를 거부함',
  'the database lacks rows that the state directory has': '상태 디렉터리에 있는 행이 데이터베이스에 없음',
  'the hash chain of the journal in the database is broken': '데이터베이스의 저널이 검증되지 않음',
  'the two journals have diverged': '두 저널의 이력이 서로 다름',
  'another process is using this state directory': '다른 프로세스가 이 상태 디렉터리를 쓰고 있음',
  'an agent holds the lease': '에이전트가 리스를 갖고 있음',
  'a newer release of Homeostat wrote this store; it was left unchanged':
    '더 새로운 Homeostat 릴리스가 기록한 저장소이므로 변경하지 않음',
  'the existing journal is already longer': '대상 저널이 이미 더 많은 행을 갖고 있음',
  'run homeostat store restore BACKUP --replace-damaged, or remove the anchor file to continue without the missing rows: the holds, pauses and budgets in them then no longer apply':
    'homeostat store restore BACKUP --replace-damaged로 복원하거나 앵커를 지우고 계속하세요. 앵커를 지우면 사라진 부분의 보류, 일시 정지, 예산은 효력을 잃습니다',
  'free space on its disk': '디스크 공간을 확보하세요',
  'check its disk and its file permissions': '디스크와 읽기·쓰기 권한을 확인하세요',
  'homeostat audit verify lists every broken row; run homeostat store restore BACKUP --replace-damaged, or move the journal and its anchor file away to start a new one':
    'homeostat audit verify로 손상된 행을 확인하세요. homeostat store restore BACKUP --replace-damaged로 복원하거나 저널과 앵커를 치우고 새로 시작하세요',
  'another process is now active: use that one': '지금 운영 중인 다른 프로세스에 요청하세요',
  'another process is writing to the journal: try again': '다른 프로세스가 쓰는 중이니 다시 시도하세요',
  'restart the agent': '에이전트를 재시작하세요',
  'stop every agent of this cluster, then remove the lease file and its companion files: they are recreated':
    '이 클러스터의 에이전트를 모두 끝내고 리스와 부속 파일을 지우면 새로 만들어집니다',
  'check the database and the network connection to it': '데이터베이스와 그 사이의 네트워크를 확인하세요',
  'check url, passwordFile and the permissions of that user': 'url과 passwordFile, 그 사용자의 권한을 확인하세요',
  'stop every agent replica, and run homeostat store copy --to postgres on the one with the longest journal':
    '모든 복제본을 종료하고 저널이 가장 긴 곳에서 homeostat store copy --to postgres를 실행하세요',
  'fill an empty database with homeostat store copy --to postgres, or with store restore':
    '빈 데이터베이스를 homeostat store copy --to postgres 또는 store restore로 채우세요',
  'determine which is correct; to use the database, move journal.db and its anchor file away':
    '어느 쪽이 맞는지 확인하세요. 데이터베이스를 따르려면 journal.db와 앵커를 다른 곳으로 옮기세요',
  'stop that process, or give each replica its own stateDir':
    '그 프로세스를 종료하거나 복제본마다 stateDir을 따로 주세요',
  'stop every agent replica first; the lease of a killed replica expires after 30 s':
    '먼저 모든 복제본을 종료하세요. 강제 종료된 복제본의 리스는 30초 동안 남습니다',
  'run the newer release, or restore the backup from before the upgrade (docs/upgrading.md)':
    '새 릴리스를 실행하거나 업그레이드 전의 백업을 복원하세요 (docs/upgrading.md)',
  'rows are never removed: to go back, start with an empty store':
    '행은 삭제하지 않습니다. 과거로 돌아가려면 빈 저장소에서 시작하세요',
  'STOP applies to this replica only: the database has not confirmed it, and another replica may still act':
    'STOP이 이 복제본에만 적용됨: 데이터베이스가 확인하지 않아 다른 복제본은 계속 조치할 수 있음',
  'run homeostat pause --now on every other replica': '다른 모든 복제본에서 homeostat pause --now를 실행하세요',
  'run homeostat pause --now on every other replica; the last known active one is {0}':
    '다른 모든 복제본에서 homeostat pause --now를 실행하세요. 마지막으로 조치하던 복제본: {0}',
  'the core database already has another journal named {0}; set a unique name in edge.agent':
    '코어에 {0} 이름의 다른 저널이 있습니다. edge.agent에 고유한 이름을 지정하세요',
};
