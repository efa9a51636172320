export const nodeCostTexts = {
  '{0} cores, {1} GiB': '{0}코어, {1} GiB',
  '{0} of {1} placeholders are still needed': '플레이스홀더 {1}개 중 {0}개가 아직 필요합니다',
  'its minimum is not raised for forecasts, because nothing is known to scale it in; set `autoscaled` for the group':
    '그룹을 축소하는 주체가 확인되지 않아 예측에 따라 최소 크기를 올리지 않습니다. 그룹에 `autoscaled`를 설정하세요',
  'with the machines that came, node groups cost {0} {1} an hour; `spendPerHour` is {2}, so nothing is reserved for 1 h':
    '실제로 생성된 머신을 포함하면 노드 그룹 비용이 시간당 {0} {1}입니다. `spendPerHour`가 {2}이므로 1시간 동안 예약하지 않습니다',
  'node group {0} still has {1} nodes over 1 h after its minimum was given back, and needs {2}; check what scales it in':
    '노드 그룹 {0}은(는) 최소 크기를 되돌린 지 1시간이 지났는데도 노드가 {1}개이며, 필요한 수는 {2}개입니다. 그룹을 축소하는 주체를 확인하세요',
  'Cost of the nodes that the agent ordered': '에이전트가 요청한 노드의 비용',
  '{0} node-hours, {1} core-hours and {2} GiB-hours ({3}).': '{0} 노드-시간, {1} 코어-시간, {2} GiB-시간({3}).',
  ' Of that, while they ran nothing: {0}.': ' 그중 유휴 상태의 비용: {0}.',
  '{0}; ready: {1}': '{0}, 준비됨: {1}',
  'machines: {0} ({1}); per hour: {2}': '머신 {0}대({1}), 시간당 {2}',
  ', estimated for mixed sizes; set `coreHour` for the group':
    ', 크기가 섞여 있어 추정한 값입니다. 그룹에 `coreHour`를 설정하세요',
  reserved: '예약',
  ordered: '요청분',
};
