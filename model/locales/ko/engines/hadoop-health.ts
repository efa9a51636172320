export const hadoopHealthTexts = {
  '* is in safe mode and accepts no writes': '*이(가) 안전 모드여서 쓰기를 받지 않음',
  'No NameNode of * is active': '*에 활성 NameNode가 없음',
  'Several NameNodes of * are active': '*의 NameNode 여러 개가 활성 상태임',
  'A metadata directory of * has failed': '*의 메타데이터 디렉터리 장애',
  '* has no recent checkpoint': '*에 최근 체크포인트가 없음',
  'The NameNode of * is running out of heap': '*의 NameNode 힙 부족',
  'Calls queue up at the NameNode of *': '*의 NameNode에 호출이 밀림',
  '* is at its limit of files and blocks': '*의 파일 및 블록 수가 한도에 도달함',
  'No DataNode has registered with *': '*에 등록된 DataNode가 없음',
  'DataNodes of * are full': '*의 DataNode가 가득 참',
  '* has slow DataNodes or disks': '*에 느린 DataNode 또는 디스크가 있음',
  'Corrupt replicas of * are not repaired': '*의 손상된 복제본이 복구되지 않음',
  'Decommissioning or maintenance of * is stuck': '*의 퇴역 또는 유지보수 전환이 멈춤',
  '* has reached its quota': '*이(가) 할당량에 도달함',
  'YARN runs no containers on the unhealthy *': '비정상인 *에서 YARN이 컨테이너를 실행하지 않음',
  '* is stuck in ACCEPTED': '*이(가) ACCEPTED 상태에 멈춰 있음',
  'The ApplicationMaster of * does not register': '*의 ApplicationMaster가 등록되지 않음',
  '* runs, and gets no containers': '*이(가) 실행 중이지만 컨테이너를 받지 못함',
  'The ResourceManager cannot store *': 'ResourceManager가 *을(를) 저장하지 못함',
  'A container of * ran out of memory': '*의 컨테이너 메모리 부족',
  'A container of * could not start': '*의 컨테이너를 시작하지 못함',
  'The scheduler rejected *': '스케줄러가 *을(를) 거부함',
  'The YARN application * failed': 'YARN 애플리케이션 * 실패',
  '* cannot use its storage directories': '*이(가) 저장 디렉터리를 사용할 수 없음',
  'Check that the right volumes are mounted and writable. Do not format the NameNode: that discards all files.':
    '올바른 볼륨이 마운트되어 있고 쓰기 가능한지 확인하세요. NameNode를 포맷하면 모든 파일이 사라지므로 포맷하지 마세요.',
  'The NameNode’s settings were not checked: {0}': 'NameNode 설정을 확인하지 못했습니다: {0}',
  'The NameNode’s heap and load were not checked: {0}': 'NameNode의 힙과 부하를 확인하지 못했습니다: {0}',
  'Quotas were not checked: {0}': '할당량을 확인하지 못했습니다: {0}',
  'Quotas were checked only on the readable directories nearest to the root.':
    '루트에 가까운 읽기 가능한 디렉터리의 할당량만 확인했습니다.',
  'there are more than {0} files': '파일이 {0}개를 넘습니다',
  '{0} holds {1} files and directories, and its quota is {2}':
    '{0}에 파일과 디렉터리가 {1}개 있으며 할당량은 {2}개입니다',
  '{0} uses {1} bytes of its space quota of {2}, and a new block needs {3}':
    '{0}이(가) 공간 할당량 {2}바이트 중 {1}바이트를 사용 중이며 새 블록에는 {3}바이트가 필요합니다',
  'Raise the quota with hdfs dfsadmin -setQuota or -setSpaceQuota, or move files out.':
    'hdfs dfsadmin -setQuota 또는 -setSpaceQuota로 할당량을 늘리거나 파일을 옮기세요.',
  'Free space on the volumes of dfs.namenode.name.dir first; otherwise it enters safe mode again.':
    '먼저 dfs.namenode.name.dir 볼륨의 공간을 확보하세요. 그렇지 않으면 다시 안전 모드로 들어갑니다.',
  'The NameNode has started from old metadata. Restore the latest; forcing it out of safe mode deletes the newer blocks.':
    'NameNode가 오래된 메타데이터로 시작했습니다. 최신 메타데이터를 복원하세요. 안전 모드를 강제로 해제하면 새 블록이 삭제됩니다.',
  'Ask who turned it on. When their work is done, run hdfs dfsadmin -safemode leave.':
    '누가 켰는지 확인하고 작업이 끝나면 hdfs dfsadmin -safemode leave를 실행하세요.',
  'Start the DataNodes that have not reported. Leaving safe mode by hand brings no block back.':
    '아직 보고하지 않은 DataNode를 시작하세요. 안전 모드를 수동으로 해제해도 블록은 돌아오지 않습니다.',
  'The NameNode says: {0}': 'NameNode 메시지: {0}',
  '{0} of {1} NameNodes are active; exactly one must be':
    'NameNode {1}개 중 {0}개가 활성 상태입니다. 정확히 하나여야 합니다',
  'Check the failover controllers (ZKFC), their ZooKeeper and the fencing method, and that `nameNodes` lists every NameNode.':
    '장애 조치 컨트롤러(ZKFC), ZooKeeper, 펜싱 방법을 확인하고 `nameNodes`에 모든 NameNode가 있는지 확인하세요.',
  'The NameNode no longer writes its metadata to {0}': 'NameNode가 더 이상 {0}에 메타데이터를 쓰지 않습니다',
  'Repair the volume, then run hdfs dfsadmin -restoreFailedStorage true; the next checkpoint takes it back.':
    '볼륨을 복구한 뒤 hdfs dfsadmin -restoreFailedStorage true를 실행하세요. 다음 체크포인트부터 다시 사용됩니다.',
  'The last checkpoint is {0} min old; a restart would replay {1} transactions':
    '마지막 체크포인트가 {0}분 전입니다. 재시작하면 트랜잭션 {1}개를 재생해야 합니다',
  'Check that a standby or secondary NameNode runs, and its log for a failed image upload. Do not delete edit logs.':
    'standby 또는 secondary NameNode가 실행 중인지, 로그에 이미지 업로드 실패가 있는지 확인하세요. edit log는 삭제하지 마세요.',
  'There are {0} files, directories and blocks; writes fail at {1}':
    '파일, 디렉터리, 블록이 {0}개입니다. {1}개가 되면 쓰기가 실패합니다',
  'Raise the limit if the NameNode’s heap allows, or merge small files.':
    'NameNode 힙에 여유가 있으면 한도를 늘리고, 아니면 작은 파일을 병합하세요.',
  'The old generation is {0} % full after garbage collection, with {1} files':
    '가비지 컬렉션 후에도 old 영역이 {0} % 차 있습니다. 파일은 {1}개입니다',
  'Raise -Xmx in HDFS_NAMENODE_OPTS, or merge small files. A restart alone loads the same namespace again.':
    'HDFS_NAMENODE_OPTS의 -Xmx를 늘리거나 작은 파일을 병합하세요. 재시작만 하면 같은 네임스페이스를 다시 적재합니다.',
  'Calls wait {0} ms in the NameNode’s RPC queue': '호출이 NameNode RPC 큐에서 {0} ms 대기합니다',
  'Find the busiest user in TopUserOpCounts under /jmx; raise dfs.namenode.handler.count, or use the FairCallQueue.':
    '/jmx의 TopUserOpCounts에서 호출이 가장 많은 사용자를 찾으세요. dfs.namenode.handler.count를 늘리거나 FairCallQueue를 사용하세요.',
  'Add disks or DataNodes, or free space: trash, snapshots, and other files on the same volumes. Check dfs.datanode.du.reserved.':
    '디스크나 DataNode를 추가하거나 휴지통, 스냅샷, 같은 볼륨의 다른 파일을 정리하세요. dfs.datanode.du.reserved도 확인하세요.',
  '{0} of {1} DataNodes have no room for a block: {2}': 'DataNode {1}개 중 {0}개에 블록을 쓸 공간이 없습니다: {2}',
  'HDFS is {0} % full': 'HDFS가 {0} % 찼습니다',
  'HDFS is {0} % full, and will be full in about {1}': 'HDFS가 {0} % 찼으며 약 {1} 뒤에 가득 찹니다',
  'Of {0} MiB, blocks use {1} MiB, and {2} MiB are free': '{0} MiB 중 블록이 {1} MiB를 사용하며 {2} MiB가 남았습니다',
  'The NameNode knows no DataNode, so no file can be written': 'NameNode가 아는 DataNode가 없어 파일을 쓸 수 없습니다',
  'Check that the DataNodes run, and their logs for a refused registration or a different clusterID.':
    'DataNode가 실행 중인지, 로그에 등록 거부나 clusterID 불일치가 있는지 확인하세요.',
  '{0} blocks have a corrupt replica that is not being replaced; they are still readable':
    '블록 {0}개에 교체되지 않는 손상된 복제본이 있습니다. 아직 읽을 수는 있습니다',
  'A repair needs a DataNode without a replica of the block: add one, or copy the file. Check the disk that holds the corrupt replica.':
    '복구하려면 해당 블록의 복제본이 없는 DataNode가 필요합니다. DataNode를 추가하거나 파일을 복사하고, 손상된 복제본이 있는 디스크를 점검하세요.',
  'The NameNode lists these as far slower than their peers: {0}':
    'NameNode가 다른 대상보다 훨씬 느리다고 보고한 대상: {0}',
  'Check their disks and network links.': '해당 디스크와 네트워크 연결을 확인하세요.',
  'DataNode {0} cannot leave service: {1} blocks are not being copied to the {2} DataNodes that remain':
    'DataNode {0}을(를) 서비스에서 뺄 수 없습니다. 블록 {1}개가 남은 DataNode {2}개로 복사되지 않고 있습니다',
  'They belong to open files. Have their writers close them.':
    '열려 있는 파일의 블록입니다. 쓰는 쪽에서 파일을 닫게 하세요.',
  'The others are too few or too full for the files’ replication or rack policy. Add a DataNode, and keep this one running until then.':
    '파일의 복제 수나 랙 정책에 비해 나머지 DataNode의 수나 공간이 부족합니다. DataNode를 추가하고 그때까지 이 노드를 계속 실행하세요.',
  '{0} blocks are on no DataNode that is live': '블록 {0}개가 살아 있는 어느 DataNode에도 없습니다',
  '{0} of the blocks had a replication factor of 1': '그중 블록 {0}개는 복제 수가 1이었습니다',
  '{0} blocks have corrupt replicas': '블록 {0}개에 손상된 복제본이 있습니다',
  'failed volume: {0}': '장애 볼륨: {0}',
  'Bring the dead DataNodes back with their disks. Do not delete the files.':
    '죽은 DataNode를 디스크와 함께 복구하세요. 파일은 삭제하지 마세요.',
  '{0} blocks ask for {1} replicas, such as those of {2}': '블록 {0}개가 복제본 {1}개를 요구합니다. 예: {2}',
  'YARN killed it for its virtual memory. Raise yarn.nodemanager.vmem-pmem-ratio, or turn off yarn.nodemanager.vmem-check-enabled.':
    '가상 메모리 초과로 YARN이 종료했습니다. yarn.nodemanager.vmem-pmem-ratio를 늘리거나 yarn.nodemanager.vmem-check-enabled를 끄세요.',
  'Request a larger container, as with mapreduce.map.memory.mb or yarn.app.mapreduce.am.resource.mb, and keep the heap below 80 % of it.':
    'mapreduce.map.memory.mb나 yarn.app.mapreduce.am.resource.mb 등으로 더 큰 컨테이너를 요청하고 힙은 그 80 % 미만으로 유지하세요.',
  'Raise the process’s -Xmx together with the size of its container.':
    '프로세스의 -Xmx와 컨테이너 크기를 함께 늘리세요.',
  'Submit it to a running leaf queue that its user may use, and check the queue’s maximum-applications.':
    '사용자에게 권한이 있는 실행 중인 리프 큐에 제출하고 큐의 maximum-applications를 확인하세요.',
  'Request a smaller container, or raise yarn.scheduler.maximum-allocation-mb or -vcores.':
    '더 작은 컨테이너를 요청하거나 yarn.scheduler.maximum-allocation-mb 또는 -vcores를 늘리세요.',
  'It could not write. Check the disk, quota or NameNode that the error names.':
    '쓰기에 실패했습니다. 오류에 나오는 디스크, 할당량, NameNode를 확인하세요.',
  'Check its user’s permissions and credentials, and that the nodes’ clocks agree.':
    '사용자의 권한과 자격 증명, 노드 간 시계가 맞는지 확인하세요.',
  'Check JAVA_HOME, the class path and yarn.nodemanager.aux-services on the NodeManagers.':
    'NodeManager의 JAVA_HOME, 클래스 경로, yarn.nodemanager.aux-services를 확인하세요.',
  'Its files could not be localized. Check that they exist, are readable, and have not changed since it was submitted.':
    '파일을 노드로 가져오지 못했습니다. 파일이 존재하고 읽을 수 있으며 제출 후 바뀌지 않았는지 확인하세요.',
  'Check the node of its ApplicationMaster, and that it and the ResourceManager reach each other.':
    'ApplicationMaster가 있는 노드와 그 노드가 ResourceManager와 서로 연결되는지 확인하세요.',
  'Raise its timeout, or its queue’s maximum-application-lifetime.':
    '제한 시간이나 큐의 maximum-application-lifetime을 늘리세요.',
  'Read the logs of its containers.': '컨테이너 로그를 확인하세요.',
  'Its health report says: {0}': '상태 보고 내용: {0}',
  'Free or repair these directories; the node then returns by itself.':
    '해당 디렉터리의 공간을 확보하거나 복구하세요. 그러면 노드가 스스로 복귀합니다.',
  'Resolve what its health script reports; the node then returns by itself.':
    '상태 검사 스크립트가 보고한 문제를 해결하세요. 그러면 노드가 스스로 복귀합니다.',
  'Only its ApplicationMaster runs; it waits for {0} MiB in queue {1}':
    'ApplicationMaster만 실행 중이며 큐 {1}에서 {0} MiB를 기다립니다',
  'Check that its containers fit a node, the queue’s user-limit-factor, and whether ApplicationMasters fill the queue.':
    '컨테이너가 노드에 들어가는 크기인지, 큐의 user-limit-factor, ApplicationMaster가 큐를 채우고 있는지 확인하세요.',
  'It waits in queue {0}: {1}': '큐 {0}에서 대기 중입니다: {1}',
  'Check the ZooKeeper or file system behind yarn.resourcemanager.store.class.':
    'yarn.resourcemanager.store.class가 사용하는 ZooKeeper나 파일 시스템을 확인하세요.',
  'Read its ApplicationMaster’s log, and check yarn.resourcemanager.scheduler.address on that node.':
    'ApplicationMaster 로그를 읽고 그 노드의 yarn.resourcemanager.scheduler.address를 확인하세요.',
  'No NodeManager is usable. Start or repair one.': '사용 가능한 NodeManager가 없습니다. 하나를 시작하거나 복구하세요.',
  'Its ApplicationMaster is larger than any node. Request less, or raise yarn.nodemanager.resource.memory-mb.':
    'ApplicationMaster가 어느 노드보다도 큽니다. 요청을 줄이거나 yarn.nodemanager.resource.memory-mb를 늘리세요.',
  'Raise the queue’s user-limit-factor, or wait for this user’s other applications.':
    '큐의 user-limit-factor를 늘리거나 이 사용자의 다른 애플리케이션이 끝나기를 기다리세요.',
  'Raise the queue’s maximum-am-resource-percent (maxAMShare in the Fair Scheduler), or use another queue.':
    '큐의 maximum-am-resource-percent(Fair Scheduler는 maxAMShare)를 늘리거나 다른 큐를 사용하세요.',
  'Check the free capacity of its queue and node label, and the queue’s limit of parallel applications.':
    '큐와 노드 레이블의 여유 용량, 큐의 동시 애플리케이션 한도를 확인하세요.',
  'The files of {0} were not checked: fsck is forbidden, or skipped in safe mode and on large clusters.':
    '{0}의 파일은 확인하지 않았습니다. fsck가 금지되었거나 안전 모드 또는 대규모 클러스터여서 생략했습니다.',
  'Block contents were not read: HDFS notices a corrupt replica only when it is read.':
    '블록 내용은 읽지 않았습니다. HDFS는 복제본을 읽을 때만 손상을 알아챕니다.',
  '{0} has only just been submitted, and was not judged.': '{0}은(는) 방금 제출되어 판단하지 않았습니다.',
  'Read its log and start it, or remove it from the cluster if it is retired.':
    '로그를 확인하고 시작하세요. 퇴역한 것이라면 클러스터에서 제거하세요.',
  'Replace the disk, then reconfigure or restart the DataNode.':
    '디스크를 교체한 뒤 DataNode를 재구성하거나 재시작하세요.',
  'Run hdfs balancer.': 'hdfs balancer를 실행하세요.',
  '{0} {1} is dead or unreachable': '{0} {1}이(가) 죽었거나 연결되지 않습니다',
  'New files ask for {0} replicas, and {1} DataNodes are in service':
    '새 파일은 복제본 {0}개를 요구하지만 서비스 중인 DataNode는 {1}개입니다',
  'Add DataNodes, or bring back those that are out of service.':
    'DataNode를 추가하거나 서비스에서 빠진 노드를 복구하세요.',
  '{0} blocks have a replication factor of 1, so one failed disk loses them: {1}':
    '블록 {0}개는 복제 수가 1이어서 디스크 하나만 고장 나도 유실됩니다: {1}',
  'Raise it with hdfs dfs -setrep, and dfs.replication in their writers.':
    'hdfs dfs -setrep으로 복제 수를 늘리고 쓰는 쪽의 dfs.replication도 늘리세요.',
  '{0} blocks are on too few racks': '블록 {0}개가 너무 적은 랙에 있습니다',
  'Check that every rack has DataNodes with free space.': '모든 랙에 여유 공간이 있는 DataNode가 있는지 확인하세요.',
  'An upgrade is not finished; the DataNodes run {0}': '업그레이드가 끝나지 않았습니다. DataNode 버전: {0}',
  'Upgrade every node, and finalize once you need no rollback; until then deleted blocks keep their space.':
    '모든 노드를 업그레이드하고 롤백이 필요 없어지면 확정하세요. 그 전에는 삭제된 블록이 공간을 차지합니다.',
  '{0} blocks average {1} KiB with their replicas; each costs NameNode heap':
    '블록 {0}개의 평균 크기가 복제본 포함 {1} KiB입니다. 블록마다 NameNode 힙을 사용합니다',
  'Merge small files, and have their writers roll less often.':
    '작은 파일을 병합하고 쓰는 쪽에서 파일을 덜 자주 나누게 하세요.',
};
